import type { PgsqlCopy } from '../model/pgsql-agent.ts';
import { errorOf, positionOf, runnerFor } from './former-primary.ts';

/** The primary's position is read after the state of the replica, so it includes the commits that did not wait for it. */
const question = `select application_name, sync_state, backend_start, flush_lsn, pg_current_wal_flush_lsn()
  from pg_stat_replication where state = 'streaming' and flush_lsn is not null`;
const questionBeforeVersion10 = question
  .replace('pg_current_wal_flush_lsn', 'pg_current_xlog_location')
  .replaceAll('flush_lsn', 'flush_location');
const TIMEOUT_MS = 5000;

/** Watches the replicas of the primary on this host catch up. A new watch only sets later goals, so none is stored. */
export class CatchUp {
  /** The primary's flushed position when each connection was first seen in its present state. */
  #goals = new Map<string, bigint>();

  /** The `sync_state` of each replica that has flushed the goal of an earlier call. Rejects if the primary does not answer. */
  async arrived(copy: PgsqlCopy): Promise<ReadonlyMap<string, string>> {
    const arrived = new Map<string, string>();
    const goals = new Map<string, bigint>();
    for (const row of await replicasOf(copy)) {
      const [name = '', state = '', since, flushed = '', position = ''] = row.split('|');
      const connection = `${name} ${state} ${since}`;
      const goal = this.#goals.get(connection);
      if (goal !== undefined && positionOf(flushed) >= goal) arrived.set(name, state);
      goals.set(connection, goal ?? positionOf(position));
    }
    this.#goals = goals;
    return arrived;
  }
}

async function replicasOf(copy: PgsqlCopy): Promise<readonly string[]> {
  const local = { ...copy, environment: copy.localEnvironment };
  const run = await runnerFor(local, AbortSignal.timeout(TIMEOUT_MS));
  if (typeof run === 'string') throw new Error(run);
  let end = await run(copy.psql, '-XqAtw', '-c', question);
  if (end.stderr.includes('flush_lsn'))
    end = await run(copy.psql, '-XqAtw', '-c', questionBeforeVersion10);
  if (end.exitCode !== 0) throw new Error(errorOf(end));
  return end.stdout.split('\n').filter((row) => row !== '');
}
