import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { FitChecker } from '../../../src/features/fit/host/fit-checker.ts';
import { PostgresqlLag } from '../../../src/features/fit/host/postgresql-lag.ts';
import { noGap, ReplicaGaps } from '../../../src/features/fit/host/replica-gaps.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { Server } from './postgresql-server.ts';

const MB = 2 ** 20;

let root: string;
let primary: Server;
let replica: Server;

beforeAll(() => {
  root = mkdtempSync('/tmp/pg-lag-');
  execFileSync('chown', ['postgres', root]);
  primary = new Server(root, 5501);
  replica = new Server(root, 5502);
  primary.run('initdb', '-D', primary.directory, '-A', 'trust', '--no-sync');
  primary.start();
  primary.run('pg_basebackup', '-D', replica.directory, '-R', '-c', 'fast', '-d', primary.place);
  replica.start();
}, 120_000);

afterAll(() => {
  replica?.stop();
  removeScratch(root);
});

describe('the lag of a real replica of PostgreSQL', { timeout: 60_000 }, () => {
  test('is zero on a primary, and on a replica that has replayed everything', async () => {
    const none = { bytes: 0, ms: 0, missingBytes: 0 };
    expect(await new PostgresqlLag().measure(primary.directory, true)).toEqual(none);
    const lag = new PostgresqlLag();
    await expect.poll(() => lag.measure(replica.directory, true)).toEqual(none);
  });

  test('is what has arrived and is not replayed; nothing of it is missing', async () => {
    const lag = new PostgresqlLag();
    replica.sql('select pg_wal_replay_pause()');
    primary.write(8 * MB);
    await expect
      .poll(() => lag.measure(replica.directory, true))
      .toMatchObject({ bytes: expect.closeTo(8 * MB, -6), missingBytes: 0 });
    replica.sql('select pg_wal_replay_resume()');
    await expect.poll(() => lag.measure(replica.directory, true)).toMatchObject({ bytes: 0 });
  });

  test('is not known without a connection, unless there is no primary', async () => {
    const lag = new PostgresqlLag();
    expect(await lag.measure(replica.directory, true)).toMatchObject({ missingBytes: 0 });
    primary.stop();
    await expect
      .poll(() => lag.measure(replica.directory, true))
      .toBe('it has no connection to its primary');
    expect(await lag.measure(replica.directory, false)).toMatchObject({ missingBytes: 0 });
    expect(await lag.measure(primary.directory, false)).toBe(
      `no PostgreSQL server runs in ${primary.directory}`,
    );
  });
});

describe('what a replica lacks', { timeout: 60_000 }, () => {
  const missed = 'it had no connection while the primary of another site worked';
  /** Each checker stands for one run of the agent. */
  const newAgent = () => {
    const checker = new FitChecker('alpha', root);
    return async (hasPrimary) => {
      const { lag } = await checker.check({
        instance: 'db:0',
        assignment: 1,
        agent: 'ocf:heartbeat:pgsql',
        parameters: {},
        fit: { lag: '16MB', path: replica.directory },
        hasPrimary,
        isPrimaryElsewhere: hasPrimary,
      });
      return lag;
    };
  };

  test('is still known after a restart of the agent, until it connects again', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => vi.useRealTimers());
    const check = newAgent();
    await check(true);
    vi.advanceTimersByTime(30_000);
    await check(true);
    vi.useRealTimers();
    await expect.poll(() => newAgent()(false), { timeout: 10_000 }).toBe(missed);

    primary.start();
    onTestFinished(() => primary.stop());
    await expect.poll(() => check(true), { timeout: 30_000 }).toMatchObject({ missingBytes: 0 });
    await expect.poll(() => new ReplicaGaps(root).of(replica.directory)).toEqual(noGap);
  });

  test('includes the end of a log that it has not received', async () => {
    await expect.poll(() => newAgent()(false)).toMatchObject({ missingBytes: 0 });
    const own = Number(replica.sql("select pg_wal_lsn_diff(pg_last_wal_receive_lsn(), '0/0')"));
    new ReplicaGaps(root).keep(replica.directory, { primaryEnd: own + 64 * MB, hasMissed: false });
    await expect.poll(() => newAgent()(false)).toMatchObject({ missingBytes: 64 * MB });
  });
});
