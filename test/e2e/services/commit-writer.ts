import { setTimeout as pause } from 'node:timers/promises';
import type { Lab } from '../../lab/lab.ts';
import { SqlClient, type SqlPlace } from './sql-client.ts';

/** A commit that was reported as done. Times are of performance.now(). */
export interface Commit {
  readonly writer: string;
  readonly number: number;
  /** Of the database that committed it; each promotion begins a new one. */
  readonly timeline: number;
  readonly sentMs: number;
  readonly doneMs: number;
}

/** In the time of the hosts. */
const answerTimeoutMs = 5000;
const betweenMs = 20;
const afterFailureMs = 200;

/** Makes the table into which all writers write. */
export const makeTable =
  'create table entries (writer text, number integer, primary key (writer, number))';

/** Writes one row after the other to one address, for as long as it lives, and remembers what was reported as done. */
export class CommitWriter {
  readonly commits: Commit[] = [];
  readonly #lab: Lab;
  readonly #place: SqlPlace;
  #number = 0;
  #isEnding = false;
  #done: Promise<void> | undefined;

  constructor(lab: Lab, place: SqlPlace) {
    this.#lab = lab;
    this.#place = place;
    this.#done = this.#run();
  }

  async stop(): Promise<void> {
    this.#isEnding = true;
    await this.#done;
  }

  /** What was reported as done and is not there. */
  missing(there: ReadonlySet<string>): readonly string[] {
    return this.commits
      .map(({ writer, number }) => `${writer} ${number}`)
      .filter((name) => !there.has(name));
  }

  async #run(): Promise<void> {
    let client: SqlClient | undefined;
    while (!this.#isEnding) {
      if (client === undefined || client.hasEnded) client = new SqlClient(this.#lab, this.#place);
      try {
        await this.#write(client);
        await pause(betweenMs * this.#lab.slow);
      } catch {
        // It may have been committed all the same: nobody counts on what was not reported.
        client.close();
        await pause(afterFailureMs * this.#lab.slow);
      }
    }
    client?.close();
  }

  async #write(client: SqlClient): Promise<void> {
    this.#number += 1;
    const number = this.#number;
    const writer = this.#place.host;
    const sentMs = performance.now();
    const timeline = await client.ask(
      `insert into entries values ('${writer}', ${number})
       returning ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int`,
      answerTimeoutMs * this.#lab.slow,
    );
    const doneMs = performance.now();
    this.commits.push({ writer, number, timeline: Number(timeline), sentMs, doneMs });
  }
}

/**
 * Proofs of two primaries: commits of an older timeline that were begun when one of a newer timeline had been reported
 * as done already.
 */
export function twoPrimaries(commits: readonly Commit[]): readonly Commit[] {
  const firstDone = new Map<number, number>();
  for (const { timeline, doneMs } of commits) {
    firstDone.set(timeline, Math.min(doneMs, firstDone.get(timeline) ?? Infinity));
  }
  return commits.filter((commit) =>
    [...firstDone].some(([timeline, at]) => timeline > commit.timeline && commit.sentMs > at),
  );
}
