import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sql } from '../e2e/services/database-cluster.ts';
import type { Host } from '../lab/host.ts';
import { DatabaseMachines } from './database-machines.ts';

let database: DatabaseMachines;
beforeAll(async () => {
  database = await DatabaseMachines.up('pgcuts');
});
afterAll(() => database?.down());

/** Cuts each of these hosts off from all others. */
async function cut(alone: readonly Host[], ms: number): Promise<void> {
  const { lab } = database.cluster;
  const rest = lab.hosts.filter((host) => !alone.includes(host)).map(({ name }) => name);
  await lab.partition([...alone.map(({ name }) => [name]), ...(rest.length > 0 ? [rest] : [])]);
  await pause(ms);
  await lab.partition([]);
}

function startTimes(): Promise<readonly string[]> {
  return Promise.all(
    database.cluster.lab.hosts.map((host) => sql(host, 'select pg_postmaster_start_time()')),
  );
}

test.each([
  ['all nodes', 700],
  ['all nodes', 60_000],
  ['the synchronous replica', 2000],
])('two cuts of %s for %i ms end no server', async (who, ms) => {
  const primary = await database.safePrimary();
  const before = await startTimes();
  for (const round of [1, 2]) {
    await cut(
      who === 'all nodes'
        ? database.cluster.lab.hosts
        : [await database.replicaOf(primary, 'sync')],
      ms,
    );
    console.log(`cut ${round}: a commit ${await database.nextCommitMs()} ms after its end`);
    expect(await database.whole()).toBe(primary);
  }
  expect(await startTimes()).toEqual(before);
});

test.each([1, 2])('a primary that is cut off for 10 s returns as a replica (%i)', async () => {
  const primary = await database.safePrimary();
  console.log(`${await database.downtimeMs(() => cut([primary], 10_000))} ms without a commit`);
  expect(await database.whole()).not.toBe(primary);
});
