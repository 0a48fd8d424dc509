import { endText } from '../../../base/program-end.ts';
import { asUser } from '../../../runtime/resources/service-command.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { findServer } from '../../pgsql/host/running-server.ts';
import { ON_THE_WAY_BYTES, type ReplicaLag } from '../model/fit-finding.ts';
import { MissedPrimary } from './missed-primary.ts';
import { type Gap, noGap } from './replica-gaps.ts';

const TIMEOUT_MS = 5000;

/**
 * Is it a replica; end of the primary's log as the primary last reported it (an idle one does so only after a while); end of
 * what has arrived, and of what is replayed; age of the last replayed transaction in ms. Functions and columns exist since
 * PostgreSQL 10.
 */
const question = `select pg_is_in_recovery(),
  coalesce(pg_wal_lsn_diff(case when status is not null then coalesce(latest_end_lsn, received_lsn) end, '0/0'), 0),
  coalesce(pg_wal_lsn_diff(greatest(received_lsn, pg_last_wal_replay_lsn()), '0/0'), 0),
  coalesce(pg_wal_lsn_diff(pg_last_wal_replay_lsn(), '0/0'), 0),
  coalesce(extract(epoch from clock_timestamp() - pg_last_xact_replay_timestamp()) * 1000, 0)::bigint
  from (select pg_last_wal_receive_lsn() as received_lsn) as own
  left join pg_stat_wal_receiver on status = 'streaming'`;

/** How far a database on this host is behind its primary. */
export class PostgresqlLag {
  /** Position in the log of the primary, as it was last known: what is missing counts also when the primary is gone. */
  #primaryEnd: number;
  #arrived = 0;
  readonly #missed: MissedPrimary;

  /** `gap`: what an earlier run of the agent has found. */
  constructor(gap: Gap = noGap) {
    this.#primaryEnd = gap.primaryEnd;
    this.#missed = new MissedPrimary(gap.hasMissed);
  }

  /** What is always on the way from a busy primary is left out, so that a healthy replica causes no writes. */
  get gap(): Gap {
    const isFar = this.#primaryEnd - this.#arrived > ON_THE_WAY_BYTES;
    return { primaryEnd: isFar ? this.#primaryEnd : 0, hasMissed: this.#missed.hasMissed };
  }

  /** `hasPrimary`: there is a primary to which a replica should be connected. A text says why nothing is known. */
  async measure(
    directory: string,
    hasPrimary: boolean,
    isElsewhere = false,
  ): Promise<ReplicaLag | string> {
    const server = await findServer(directory);
    if (typeof server === 'string') return server;
    const { psql, user, group, port, socketDirectory } = server;
    const argv = [psql, '-XqAt', '-F', ' ', '-p', port, '-d', 'postgres', '-c', question];
    const end = await runProgram(asUser({ user, group }, argv), {
      env: { PGHOST: socketDirectory, PGCONNECT_TIMEOUT: '5', PGAPPNAME: 'holdfast' },
      timeoutMs: TIMEOUT_MS,
      endsWithParent: true,
    });
    if (end.exitCode !== 0) return endText(end);
    const [isReplica, ...figures] = end.stdout.trim().split(' ');
    const [primaryEnd = 0, arrived = 0, replayed = 0, ageMs = 0] = figures.map(Number);
    this.#arrived = arrived;
    const isConnected = isReplica !== 't' || primaryEnd > 0;
    if (this.#missed.checked(isConnected, isElsewhere, performance.now()) && !hasPrimary) {
      return 'it had no connection while the primary of another site worked';
    }
    if (isReplica !== 't') {
      this.#primaryEnd = 0;
      return { bytes: 0, ms: 0, missingBytes: 0 };
    }
    // A former primary may have been ahead of the present one, so the newest position counts and not the greatest.
    if (primaryEnd > 0) this.#primaryEnd = primaryEnd;
    else if (hasPrimary) return 'it has no connection to its primary';
    const newest = Math.max(this.#primaryEnd, arrived);
    const bytes = newest - replayed;
    // On an idle primary the last transaction may be hours old.
    const ms = bytes === 0 ? 0 : Math.max(0, ageMs);
    return { bytes, ms, missingBytes: newest - arrived };
  }
}
