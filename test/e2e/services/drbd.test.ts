import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusReport } from '../../../src/api/requests.ts';
import { banIn } from '../../../src/features/drbd/model/bans.ts';
import type { Host } from '../../lab/host.ts';
import { PowerController } from '../../lab/power-controller.ts';
import { follow } from '../../remedies/follow.ts';
import { holdfast, TestCluster } from '../cluster.ts';
import { CommitWriter } from './commit-writer.ts';
import {
  drbdHome,
  drbdResourceFile,
  kernelLogOf,
  makeDatabase,
  prepareDrbd,
  unitWithDrbd,
} from './drbd-host.ts';
import { exampleFile } from './example.ts';
import { SharedDisk } from './shared-disk.ts';
import { SqlClient } from './sql-client.ts';

const hosts = ['alpha', 'bravo'];
const command = join(drbdHome, 'bin/holdfast');
const patience = { timeout: 180_000, interval: 200 };
const application = { host: '10.77.0.120', user: 'postgres', password: '' };
/** Hosts are lost again and again here, and the test switches them on. */
const config = exampleFile('drbd', 'cluster.yaml').replace(
  /^fencing:\n(?: .*\n)+/m,
  `options: { loss-limit: 0 }\nfencing:\n  action: off\n  retry-after: 10s\n  devices:\n${PowerController.devices(hosts)}`,
);

let cluster: TestCluster;
let power: PowerController;
let disk: SharedDisk;
let writer: CommitWriter;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `drbd-${process.pid % 100_000}`,
    hosts,
    config,
    unit: unitWithDrbd,
    prepare: async (host: Host) => {
      await PowerController.install(host);
      await prepareDrbd(host);
    },
    outside: async (lab) => {
      power = await PowerController.start(lab);
      disk = await SharedDisk.make(lab);
      await makeDatabase(lab.host('alpha'));
    },
  });
  writer = new CommitWriter(cluster.lab, application);
});
afterAll(async () => {
  await writer?.stop();
  await power?.stop();
  await cluster?.down();
  disk?.remove();
});

function currentIn({ facts }: StatusReport): string | undefined {
  return banIn(facts.kept?.[''], 'r0')?.current.join();
}

function kernelLog(host: Host): string {
  return readFileSync(kernelLogOf(host), 'utf8');
}

async function untilCommits(): Promise<void> {
  const { length } = writer.commits;
  await expect.poll(() => writer.commits.length, patience).toBeGreaterThan(length + 5);
}

async function untilServedBy(host: Host): Promise<void> {
  const isServed = ({ facts }: StatusReport): boolean =>
    facts.instances.some(
      ({ instance, node, role }) => instance === 'ip' && node === host.name && role === 'started',
    );
  await cluster.until(`${host.name} has the address`, isServed, { host, timeoutMs: 180_000 });
  await untilCommits();
}

/** The primary and its peer, once both have the current data and may be promoted. */
async function synchronizedPair(): Promise<readonly [primary: Host, peer: Host]> {
  for (const { name, state } of cluster.hosts) if (state === 'off') await power.switchOn(name);
  await cluster.until(
    'both nodes may be promoted',
    (status) =>
      currentIn(status) === undefined &&
      status.raft.voters.length === 2 &&
      status.facts.members.every(
        ({ presence, attributes }) => presence === 'joined' && attributes?.['promotion-r0'],
      ),
  );
  await cluster.untilCalm();
  await untilCommits();
  const primary = await cluster.activeHost('ip');
  return [primary, cluster.host(primary.name === 'alpha' ? 'bravo' : 'alpha')];
}

async function cutReplication(primary: Host): Promise<void> {
  const chain = (hook: string): string =>
    `chain ${hook}s { type filter hook ${hook} priority 0; udp dport 7789 drop; };`;
  const rules = `table inet cut { ${chain('input')} ${chain('output')} }\n`;
  const { length } = kernelLog(primary);
  await primary.execOrThrow(['nft', '-f', '-'], { input: rules });
  await expect.poll(() => kernelLog(primary).slice(length), patience).toMatch(/^fence-peer 4$/m);
  await cluster.until('the peer is banned', (status) => currentIn(status) === primary.name, {
    host: primary,
  });
}

async function warningsOfApply(host: Host, text: string): Promise<string> {
  const argv = [command, 'apply', '--yes', '-f', '-'];
  const { exitCode, stderr } = await host.exec(argv, { input: text });
  expect(exitCode, stderr).toBe(0);
  return stderr;
}

describe('examples/drbd, with a model in the place of the kernel module', () => {
  it('warns in apply while a node has the handlers of Pacemaker', async () => {
    const [primary, peer] = await synchronizedPair();
    const foreign = drbdResourceFile().replaceAll(
      `${drbdHome}/lib/holdfast/drbd-`,
      '/usr/lib/drbd/crm-',
    );
    await peer.writeFile('/etc/drbd.d/r0.res', foreign);
    expect(await warningsOfApply(primary, config)).toContain(
      `freezes its writes; on ${peer.name}: give it \`handlers { fence-peer /usr/lib/holdfast/`,
    );
    await peer.writeFile('/etc/drbd.d/r0.res', drbdResourceFile());
    expect(await warningsOfApply(primary, config)).toBe('');
  });

  it('moves the database with the primary', async () => {
    const [primary, peer] = await synchronizedPair();
    await holdfast(primary, ['resource', 'move', 'database', peer.name]);
    await untilServedBy(peer);
  });

  it('takes over after a power-off, and bans the old primary until it is synchronized', async () => {
    const [primary, peer] = await synchronizedPair();
    await power.switchOff(primary.name);
    await untilServedBy(peer);
    await cluster.until('the old primary is banned', (status) => currentIn(status) === peer.name);
    await synchronizedPair();
  });

  it('lets only one side continue when both call the handler without a quorum', async () => {
    const pair = await synchronizedPair();
    const [primary, peer] = pair;
    const before = kernelLog(primary).length;
    const calls = (): readonly string[] =>
      kernelLog(primary)
        .slice(before)
        .match(/^fence-peer.*/gm) ?? [];
    for (const { name } of pair) power.setMode(name, 'refuses');
    await cluster.lab.partition(hosts.map((name) => [name]));
    await expect.poll(calls, patience).toEqual(['fence-peer called']);
    const other = await peer.exec([command, ...['fence', 'drbd-ban', 'r0', '--wait=8s']]);
    expect([other.exitCode, ...calls()]).toEqual([124, 'fence-peer called']);
    power.heal();
    await expect.poll(() => cluster.running.length, patience).toBe(1);
    const [survivor = primary] = cluster.running;
    await cluster.until('the other one is banned', (status) => currentIn(status) === survivor.name);
    await untilServedBy(survivor);
    await cluster.lab.heal();
  });

  it('has lost no confirmed commit', async () => {
    await synchronizedPair();
    const { length } = writer.commits;
    const client = new SqlClient(cluster.lab, application);
    const statement = `select string_agg(writer || ' ' || number, ',') from entries`;
    const there = new Set(
      (await client.ask(statement, 60_000).finally(() => client.close())).split(','),
    );
    const confirmed = writer.commits.slice(0, length);
    expect(confirmed.filter((it) => !there.has(`${it.writer} ${it.number}`))).toEqual([]);
  });

  it('promotes no peer with old data, also after a file is applied, until a person says so', async () => {
    const [primary, peer] = await synchronizedPair();
    await cutReplication(primary);
    await warningsOfApply(primary, `${config}# An older file.\n`);
    await follow(primary, {
      code: 'drbd-outdated',
      proposes: `on ${primary.name}: drbdadm status r0`,
      shows: /role:Primary/,
    });
    const move = await primary.exec([command, 'resource', 'move', 'database', peer.name, '--wait']);
    expect(move.exitCode).not.toBe(0);
    await untilServedBy(primary);
    const before = kernelLog(peer);
    await power.switchOff(primary.name);
    await cluster.until(
      'the primary is known to be off',
      ({ facts, settled }) => settled && facts.members.some(({ proof }) => proof === 'fencing'),
    );
    const handler = ['env', 'DRBD_RESOURCE=r0', join(drbdHome, 'lib/holdfast/drbd-fence-peer')];
    expect([(await peer.exec(handler)).exitCode, kernelLog(peer)]).toEqual([6, before]);
    await follow(peer, {
      code: 'drbd-outdated',
      proposes: `start ${primary.name}; or, to lose the newest writes: holdfast fence drbd-override r0 NODE`,
      fills: { NODE: peer.name },
      answer: peer.name,
    });
    await untilServedBy(peer);
  });
});
