import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { banIn } from '../../src/features/drbd/model/bans.ts';
import { CommitWriter } from '../e2e/services/commit-writer.ts';
import { SqlClient } from '../e2e/services/sql-client.ts';
import type { Host } from '../lab/host.ts';
import { PowerController } from '../lab/power-controller.ts';
import {
  drbdConfig,
  drbdDisk,
  drbdHosts,
  handOverDrbd,
  PrimaryWatch,
  prepareDrbd,
} from './drbd-pair.ts';
import { KernelCluster } from './kernel-cluster.ts';
import { script } from './script.ts';

const POWER_CUTS = Number(process.env.HOLDFAST_POWER_CUTS ?? 3);
/** The rounds take turns in this order. */
const victims = [
  'the primary',
  'both nodes',
  'the secondary',
  'the primary',
  'the primary',
] as const;
const rounds = Array.from({ length: POWER_CUTS }, (_, at) => ({
  number: at + 1,
  victim: victims[at % victims.length],
}));

const application = { host: '10.77.0.120', user: 'postgres', password: '' };
/** In the time of the guests: a boot, the start of holdfast and a resynchronization. */
const RECOVERY_MS = 400_000;

let cluster: KernelCluster;
let power: PowerController;
let writer: CommitWriter;
let watch: PrimaryWatch;

beforeAll(async () => {
  cluster = await KernelCluster.up({
    name: `drbd-${process.pid % 100_000}`,
    hosts: drbdHosts,
    kernels: { disks: [drbdDisk] },
    prepare: prepareDrbd,
  });
  power = await PowerController.start(cluster.lab);
  await Promise.all(cluster.nodes.map(handOverDrbd));
  watch = new PrimaryWatch(cluster.nodes);
  await cluster.apply(drbdConfig);
  writer = new CommitWriter(cluster.lab, application);
});
afterAll(async () => {
  watch?.stop();
  await writer?.stop();
  await power?.stop();
  await cluster?.down();
});

async function untilCommits(): Promise<void> {
  const { length } = writer.commits;
  await cluster.until(
    'commits are confirmed',
    () => writer.commits.length > length + 5,
    RECOVERY_MS,
  );
}

/** The primary and its peer, once either may fail. DRBD would not connect after a split brain. */
async function synchronizedPair(): Promise<readonly [primary: Host, peer: Host]> {
  await untilCommits();
  const [primary = expect.fail('no kernel is the primary')] = watch.primaries();
  const isReady = async (): Promise<boolean> => {
    const { facts, twoNode } = await cluster.status(primary);
    return (
      banIn(facts.kept?.[''], 'r0') === undefined &&
      twoNode?.why.kind === 'pledged' &&
      facts.orders.length === 0 &&
      facts.members.every(
        ({ presence, attributes }) => presence === 'joined' && attributes?.['promotion-r0'],
      ) &&
      /cs:Connected .* ds:UpToDate\/UpToDate/.test(await primary.readFile('/proc/drbd'))
    );
  };
  await cluster.until('both copies are current', isReady, RECOVERY_MS);
  return [primary, cluster.nodes.find((host) => host !== primary) ?? expect.fail('one host')];
}

async function expectAllCommits(): Promise<void> {
  const confirmed = writer.commits.map(({ number }) => String(number));
  const statement = `select string_agg(number::text, ',') from entries`;
  let answer = '';
  // The client gives a new connection two seconds, and one monitor can keep the emulated processor busy for longer.
  await cluster.until('the database answers', async () => {
    const client = new SqlClient(cluster.lab, application);
    answer = await client.ask(statement, 120_000).finally(() => client.close());
    return true;
  });
  const there = new Set(answer.split(','));
  expect(confirmed.filter((number) => !there.has(number))).toEqual([]);
  expect(watch.twoPrimaries).toEqual([]);
}

describe("examples/drbd on Debian's kernel, while a client writes", () => {
  it('moves the mounted file system before a planned reboot of the primary', async () => {
    const [primary, peer] = await synchronizedPair();
    const after = await cluster.lastEvent(peer);
    const seen = [primary, peer].map((host) => host.kernel.console().length);
    const resets = primary.kernel.resets().length;
    // An administrator's shell is still in the directory.
    await script(
      primary,
      `systemd-run --quiet --working-directory=/var/lib/database sleep infinity
      systemctl --no-block reboot`,
    );
    await cluster.until('it has rebooted', () => primary.kernel.resets().length > resets);

    expect((await synchronizedPair())[0].name).toBe(peer.name);
    const kinds = (await cluster.events(after, peer)).map(({ what }) => what.kind);
    expect(kinds).toContain('node-left');
    expect(kinds.filter((kind) => /^(failed|node-lost|fence-wanted)$/.test(kind))).toEqual([]);
    expect(primary.kernel.console().slice(seen[0])).toContain('reboot: Restarting system');
    expect(peer.kernel.console().slice(seen[1])).not.toContain('recovery complete');
    await expectAllCommits();
  });

  it.each(rounds)('loses no commit in power cut $number, of $victim', async ({ victim }) => {
    const [primary, peer] = await synchronizedPair();
    await untilCommits();
    if (victim === 'both nodes') {
      await Promise.all(drbdHosts.map((name) => power.switchOff(name)));
      watch.primaries();
      await Promise.all(drbdHosts.map((name) => power.switchOn(name)));
    } else {
      // The other node fences it, which switches it on again.
      await power.switchOff((victim === 'the primary' ? primary : peer).name);
    }

    const [next] = await synchronizedPair();
    if (victim !== 'both nodes') {
      expect(next.name).toBe((victim === 'the primary' ? peer : primary).name);
    }
    await expectAllCommits();
  });
});
