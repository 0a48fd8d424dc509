import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { DatabaseMachines } from './database-machines.ts';
import { holdfast, type MachineCluster, until } from './machine-cluster.ts';

describe('examples/postgresql-ocf on machines', () => {
  let database: DatabaseMachines;
  let cluster: MachineCluster;

  beforeAll(async () => {
    database = await DatabaseMachines.up('postgresql');
    ({ cluster } = database);
    await holdfast(cluster.running, 'resource', 'set', 'postgres', 'reinit=manual');
  });
  afterAll(() => database?.down());

  test('the first start is no critical problem', () => {
    const texts = [...database.firstProblems];
    expect(texts.filter((text) => text.startsWith('critical'))).toEqual([]);
    expect(texts).toContainEqual(expect.stringMatching(/^warning: database has no primary yet/));
  });

  test('a planned reboot of the primary is a clean leave, and it returns as a replica', async () => {
    const former = await database.safePrimary();
    const after = await cluster.lastEvent();
    const tookMs = await database.downtimeMs(() => former.execOrThrow(['systemctl', 'reboot']));
    console.log(`planned reboot of the primary: ${tookMs} ms without a commit`);
    expect(await database.safePrimary()).not.toBe(former);
    await database.whole();
    const events = (await cluster.events(after)).map(({ what }) => what);
    expect(events.filter(({ kind }) => /lost|down|forced/.test(kind))).toEqual([]);
  });

  test('after a stop of the whole cluster all copies return by themselves', async () => {
    const former = await database.safePrimary();
    await holdfast(former, 'cluster', 'stop', '--wait=3min', '--yes');
    await holdfast(former, 'cluster', 'start');
    await until('a copy is promoted', async () =>
      (await database.status()).status.facts.instances.some(({ role }) => role === 'promoted'),
    );
    await database.whole();
  });

  test('with reinit: manual, after a power cut every screen names the safe way, which works as printed', async () => {
    const former = await database.safePrimary();
    const tookMs = await database.downtimeMs(() => former.powerOff());
    console.log(`power cut of the primary: ${tookMs} ms without a commit`);
    await former.powerOn();
    const remedy = `on ${former.name}: holdfast resource reinit postgres`;
    await until('the copy is no longer retried', async () => {
      const { status, problems } = await database.status(former);
      return status.bans?.length === 1 && problems.some(({ next }) => next === remedy);
    });
    for (const words of ['status', 'status postgres', 'check', 'why postgres', 'events']) {
      const { stdout } = await former.exec(['holdfast', ...words.split(' ')]);
      const text = stdout.replaceAll(/\s+/g, ' ');
      expect(text, words).toContain('holdfast resource reinit');
      expect(text, words).not.toContain('You have to remove');
    }
    await former.execOrThrow(['sh', '-c', remedy.replace(/^on \w+: /, '')]);
    await database.whole();
  });

  test('a node without PostgreSQL is not asked to stop it, and blocks nothing', async () => {
    const primary = await database.safePrimary();
    const bare = cluster.lab.hosts.find((host) => host !== primary) ?? primary;
    const ordersAfter = async (after: number): Promise<readonly string[]> =>
      (await cluster.events(after)).flatMap(({ what }) =>
        what.kind === 'ordered' && what.node === bare.name ? [what.action] : [],
      );
    // The program is lost under a running copy: this stop is needed, and ends.
    await bare.execOrThrow(['rm', '/usr/lib/postgresql/15/bin/pg_ctl']);
    const isBanned = async (): Promise<boolean> =>
      (await database.status(primary)).status.bans?.some(({ rule }) => rule === 'unusable') ===
      true;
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
