import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import { CommitWriter, twoPrimaries } from '../e2e/services/commit-writer.ts';
import {
  application,
  installScripts,
  makeDatabases,
  sql,
} from '../e2e/services/database-cluster.ts';
import { exampleFile, exampleHosts } from '../e2e/services/example.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';

/** The longest time without a commit during a planned reboot, on a quiet machine. */
const targetMs = 10_000;

interface Status {
  readonly status: StatusReport;
  readonly problems: readonly StatusProblem[];
}

describe('examples/postgresql on machines', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let writer: CommitWriter;
  /** The problems of the cluster until its first promotion. */
  const firstProblems = new Set<string>();

  async function statusOn(host: Host = cluster.running): Promise<Status> {
    return JSON.parse(await holdfast(host, 'status', '--json')) as Status;
  }

  /** Waits until both replicas stream, and the cluster knows that it may promote one. */
  async function safePrimary(): Promise<Host> {
    let primary = cluster.running;
    await until('a primary has two replicas', async () => {
      const { status, problems } = await statusOn();
      const { instances, members } = status.facts;
      primary = cluster.lab.host(instances.find(({ role }) => role === 'promoted')?.node ?? '');
      const states =
        "select string_agg(sync_state, ' ' order by sync_state) from pg_stat_replication";
      return (
        problems.every(({ severity }) => severity === 'note') &&
        members.some(({ attributes }) => attributes?.['promotion-postgres'] === '100') &&
        (await sql(primary, states)).trim() === 'async sync'
      );
    });
    return primary;
  }

  /** The time between the last commit of the present primary and the first one of the next. */
  async function downtimeMs(fault: () => Promise<unknown>): Promise<number> {
    const { commits } = writer;
    const count = commits.length;
    await until('the primary commits', async () => commits.length > count);
    const timeline = commits.at(-1)?.timeline ?? 0;
    await fault();
    await until('the next primary commits', async () => commits.at(-1)?.timeline !== timeline);
    const first = commits.findIndex((commit) => commit.timeline > timeline);
    return Math.round((commits[first]?.doneMs ?? Number.NaN) - (commits[first - 1]?.doneMs ?? 0));
  }

  async function expectNothingLost(host: Host): Promise<void> {
    const confirmed = writer.commits.map(({ number }) => String(number));
    await until(`${host.name} has all confirmed commits`, async () => {
      const there = new Set((await sql(host, 'select number from entries')).split('\n'));
      return confirmed.every((number) => there.has(number));
    });
    expect(twoPrimaries(writer.commits)).toEqual([]);
  }

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('postgresql', deb, { packages: ['postgresql'] });
    const { lab, running } = cluster;
    await Promise.all(lab.hosts.map(installScripts));
    await makeDatabases(lab);
    const config = exampleFile('postgresql', 'cluster.yaml')
      .replace('cluster: database', 'cluster: machines')
      .replace(exampleHosts.join(' '), lab.hosts.map(({ name }) => name).join(' '));
    await running.writeFile('/srv/cluster.yaml', config);
    await holdfast(running, 'apply', '-f', '/srv/cluster.yaml', '--yes');
    await until('the first copy is promoted', async () => {
      const { status, problems } = await statusOn();
      for (const { severity, text } of problems) firstProblems.add(`${severity}: ${text}`);
      return status.facts.instances.some(({ role }) => role === 'promoted');
    });
    writer = new CommitWriter(lab, application);
  });
  afterAll(async () => {
    await writer?.stop();
    await cluster?.down();
    packages.remove();
  });

  test('the first start is no critical problem', () => {
    const texts = [...firstProblems];
    expect(texts.filter((text) => text.startsWith('critical'))).toEqual([]);
    expect(texts).toContainEqual(expect.stringMatching(/^warning: database has no primary yet/));
  });

  test('a planned reboot of the primary takes seconds, and it returns as a replica', async () => {
    const former = await safePrimary();
    const after = await cluster.lastEvent();
    const tookMs = await downtimeMs(() => former.execOrThrow(['systemctl', 'reboot']));
    console.log(
      `planned reboot of the primary: ${tookMs} ms without a commit (target ${targetMs})`,
    );
    expect(await safePrimary()).not.toBe(former);
    await expectNothingLost(former);
    const events = (await cluster.events(after)).map(({ what }) => what);
    expect(events.filter(({ kind }) => /lost|down|forced/.test(kind))).toEqual([]);
    expect(tookMs).toBeLessThan(targetMs);
  });

  test('after a stop of the whole cluster all copies return by themselves', async () => {
    const former = await safePrimary();
    await holdfast(former, 'cluster', 'stop', '--wait=3min', '--yes');
    await holdfast(former, 'cluster', 'start');
    await until('a copy is promoted', async () =>
      (await statusOn()).status.facts.instances.some(({ role }) => role === 'promoted'),
    );
    await safePrimary();
    await expectNothingLost(former);
  });

  test('after a power cut every screen names the safe way, which works as printed', async () => {
    const former = await safePrimary();
    const tookMs = await downtimeMs(() => former.powerOff());
    console.log(`power cut of the primary: ${tookMs} ms without a commit`);
    await former.powerOn();
    const remedy = `on ${former.name}: holdfast resource reinit postgres`;
    await until('the copy is no longer retried', async () => {
      const { status, problems } = await statusOn(former);
      return status.bans?.length === 1 && problems.some(({ next }) => next === remedy);
    });
    for (const words of ['status', 'status postgres', 'check', 'why postgres', 'events']) {
      const { stdout } = await former.exec(['holdfast', ...words.split(' ')]);
      const text = stdout.replaceAll(/\s+/g, ' ');
      expect(text, words).toContain('holdfast resource reinit');
      expect(text, words).not.toContain('You have to remove');
    }
    await former.execOrThrow(['sh', '-c', remedy.replace(/^on \w+: /, '')]);
    await safePrimary();
    await expectNothingLost(former);
  });

  test('a node without PostgreSQL is not asked to stop it, and blocks nothing', async () => {
    const primary = await safePrimary();
    const bare = cluster.lab.hosts.find((host) => host !== primary) ?? primary;
    const ordersAfter = async (after: number): Promise<readonly string[]> =>
      (await cluster.events(after)).flatMap(({ what }) =>
        what.kind === 'ordered' && what.node === bare.name ? [what.action] : [],
      );
    // The program is lost under a running copy: this stop is needed, and ends.
    await bare.execOrThrow(['rm', '/usr/lib/postgresql/15/bin/pg_ctl']);
    const isBanned = async (): Promise<boolean> =>
      (await statusOn(primary)).status.bans?.some(({ rule }) => rule === 'unusable') === true;
    await until('the node is not used', isBanned, 90_000);
    expect((await bare.exec(['pgrep', '-x', 'postgres'])).stdout).toBe('');

    const after = await cluster.lastEvent();
    await holdfast(primary, 'resource', 'cleanup', 'postgres');
    await until('the start has failed again', isBanned);
    await holdfast(primary, 'resource', 'ban', 'database', bare.name, '--wait=30s');
    expect(await ordersAfter(after)).toEqual(['start']);
    await holdfast(primary, 'node', 'remove', bare.name, '--leave', '--yes');
  });
});
