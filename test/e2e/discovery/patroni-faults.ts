import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { servingNodes } from '../../../src/features/coordination/problems.ts';
import type { Host } from '../../lab/host.ts';
import { agentUnit, TestCluster } from '../cluster.ts';
import { serviceUnit, startService } from '../service-unit.ts';
import { exampleFile, exampleHosts } from '../services/example.ts';
import {
  asPostgres,
  patronictl,
  replicated,
  sql,
  startPatroni,
  untilPrimary,
  untilStandby,
} from '../services/patroni.ts';

export interface PatroniStore {
  readonly name: string;
  /** Replaces `zookeeper:` in the example. */
  readonly section?: string;
  /** `discovery:` of the cluster, if the store needs it. */
  readonly discovery?: string;
  /** The leader key is bound to a lease, which Patroni replaces after a restart and for another `ttl`. */
  readonly hasLeases?: boolean | undefined;
  readonly prepare?: (host: Host) => Promise<void>;
  /** A further check, each time that a primary works. */
  readonly check?: (primary: Host) => Promise<void>;
}

const writer = readFileSync(join(import.meta.dirname, 'patroni-writer.py'), 'utf8');
const patience = { timeout: 120_000 };
const AWAY_MS = 5000;

/** Patroni as in the example, with a client on each host that writes whenever its database lets it. */
export function testPatroniFaults(store: PatroniStore): void {
  const { name, section = '$&', discovery, prepare = async (): Promise<void> => {}, check } = store;
  const example = exampleFile('coordination', 'patroni.yml');
  const confirmed: string[] = [];
  let cluster: TestCluster;

  const untilServing = (): Promise<unknown> =>
    cluster.until('all servers serve', (status) => servingNodes(status).length === 3);

  beforeAll(async () => {
    const more = discovery === undefined ? '' : `discovery: ${discovery}\n`;
    const config = `${exampleFile('coordination', 'cluster.yaml')}${more}`;
    cluster = await TestCluster.up({ name, hosts: exampleHosts, config, prepare });
    const agent = await agentUnit();
    const coordination = await serviceUnit('coordination');
    await Promise.all(
      cluster.lab.hosts.map(async (host) => {
        if (discovery !== undefined) await startService(host, 'discovery', [agent, coordination]);
        await host.startUnit(coordination);
      }),
    );
    await untilServing();
  }, 300_000);

  afterAll(() => cluster?.down());

  /** Waits until a primary confirms commits, and checks that it has all that any database has confirmed. */
  async function working(): Promise<Host> {
    const before = confirmed.length;
    await expect.poll(() => confirmed.length, patience).toBeGreaterThan(before + 10);
    const primary = await untilPrimary(cluster);
    const wanted = [...confirmed];
    const rows = new Set((await sql(primary, 'select name from commits')).split('\n'));
    expect(wanted.filter((row) => !rows.has(row))).toEqual([]);
    await check?.(primary);
    return primary;
  }

  it('starts a primary with a synchronous standby', async () => {
    const configuration = example.replace(/^zookeeper:\n(?: .*\n)+/m, section);
    await Promise.all(cluster.running.map((host) => startPatroni(host, configuration)));
    await sql(await replicated(cluster), 'create table commits (name text)');
    for (const host of cluster.running) {
      const { child } = host.spawn([...asPostgres, '/usr/bin/python3', '-c', writer, host.name]);
      createInterface(child.stdout as Readable).on('line', (row) => confirmed.push(row));
    }
    await working();
  });

  async function expectSamePrimary(work: (primary: Host) => Promise<void>): Promise<void> {
    const primary = await working();
    const started = 'select pg_postmaster_start_time()';
    const before = await sql(primary, started);
    await work(primary);
    // A demotion can follow a failed round; two good rounds show that none is under way.
    const rounds = (): number => primary.unitLog('patroni').split('leader with the lock').length;
    await expect.poll(rounds, patience).toBeGreaterThan(rounds() + 1);
    expect(await working()).toBe(primary);
    expect(await sql(primary, started)).toBe(before);
    expect(primary.unitLog('patroni')).not.toMatch(/demot/i);
  }

  if (store.hasLeases) {
    it('keeps its primary when its ttl changes', () =>
      expectSamePrimary(async (primary) => {
        await patronictl(primary, 'edit-config', '--set', 'ttl=31', '--force', '--quiet');
      }));

    it('keeps its primary when Patroni is killed and starts again', () =>
      expectSamePrimary((primary) => primary.signalUnit('patroni', 'SIGKILL')));
  }

  it('keeps its primary while each coordination server restarts', () =>
    expectSamePrimary(async () => {
      for (const host of cluster.running) {
        await host.stopUnit('holdfast-coordination');
        await host.startUnit(await serviceUnit('coordination'));
        await expect.poll(() => serves(host), patience).toBe(true);
      }
    }));

  it('loses no confirmed commit when all coordination servers are away for 5 s', async () => {
    const unit = await serviceUnit('coordination');
    await Promise.all(cluster.running.map((host) => host.stopUnit(unit.name)));
    await pause(AWAY_MS);
    await Promise.all(cluster.running.map((host) => host.startUnit(unit)));
    for (const host of cluster.running) await expect.poll(() => serves(host), patience).toBe(true);
    await working();
  });

  it('loses no confirmed commit in a switchover', async () => {
    const first = await working();
    const standby = await untilStandby(cluster, first);
    await patronictl(first, 'switchover', '--candidate', standby, '--force');
    await expect.poll(() => confirmed.at(-1), patience).toMatch(`${standby}-`);
    expect((await working()).name).toBe(standby);
  });

  it('loses no confirmed commit when the host of the primary loses power', async () => {
    const first = await working();
    await untilStandby(cluster, first);
    await first.powerOff();
    expect(await working()).not.toBe(first);
  });
}

async function serves(host: Host): Promise<boolean> {
  const ask = 'exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && cat <&3';
  return /Mode: (?:leader|follower)/.test((await host.exec(['bash', '-c', ask])).stdout);
}
