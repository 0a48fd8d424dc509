import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DatabaseCluster, sql } from './database-cluster.ts';

let database: DatabaseCluster;
beforeAll(async () => {
  database = await DatabaseCluster.up(`pg-${process.pid % 100_000}`);
}, 900_000);
afterAll(async () => {
  await database?.down();
});

describe('examples/postgresql-ocf', () => {
  it('finds its primary by itself, and takes commits by its address', async () => {
    await database.primary();
    await database.untilCommits(20);
    expect(await database.ask('select pg_is_in_recovery()')).toBe('f');
    await database.untilSafe();
  });

  it('gives no clients to a replica that is behind, until it has caught up', async () => {
    await expect.poll(() => database.listed()).toHaveLength(3);
    const replica = await database.untilSafe();
    await sql(replica, 'select pg_wal_replay_pause()');
    await database.writeMuch();
    await expect.poll(() => database.listed()).not.toContain(replica.name);
    await expect.poll(() => database.listed()).toHaveLength(2);
    await sql(replica, 'select pg_wal_replay_resume()');
    await expect.poll(() => database.listed()).toContain(replica.name);
  });

  it('promotes the replica that has all commits when the primary is killed, also one that has not replayed them', async () => {
    const old = await database.primary();
    const replica = await database.untilSafe();
    await sql(replica, 'select pg_wal_replay_pause()');
    await database.writeMuch();
    await expect.poll(() => database.listed()).not.toContain(replica.name);
    await old.execOrThrow(['pkill', '-KILL', '-x', 'postgres']);
    expect(await database.primary(old)).toBe(replica);
    await database.untilCommits(20);
    await database.untilReplica(old);
    await database.untilSafe();
  });

  it('does not promote a replica that lacks commits when the host of the primary loses its power', async () => {
    const old = await database.primary();
    const lacking = await database.untilSafe();
    await sql(lacking, "alter system set primary_conninfo = ''");
    await sql(lacking, 'select pg_reload_conf()');
    await database.writeMuch();
    await expect.poll(() => database.listed()).not.toContain(lacking.name);
    const other = await database.untilSafe(lacking);
    await old.powerOff();
    expect(await database.primary(old)).toBe(other);
    await database.untilCommits(20);

    await sql(lacking, 'alter system reset primary_conninfo');
    await sql(lacking, 'select pg_reload_conf()');
    await expect.poll(() => database.listed()).toContain(lacking.name);
    await old.powerOn();
  });

  it('has lost no commit that was reported as done, and never had two primaries', async () => {
    const { commits, lost, doubled } = await database.verdict();
    expect(commits).toBeGreaterThan(60);
    expect(lost).toEqual([]);
    expect(doubled).toEqual([]);
  });
});
