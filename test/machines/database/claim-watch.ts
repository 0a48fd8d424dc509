import type { Host } from '../../lab/host.ts';
import { type Answer, nowMs } from './answers.ts';
import type { Database } from './database.ts';
import { sql } from './servers.ts';

/** Both limits leave several seconds for a busy machine. */
const falseClaimMs = 8000;
const silentHangMs = 20_000;
/** Commits that hang this long are a critical problem. */
const hangMs = 10_000;

/** Compares what `status` says on the primary with what its server does. */
export class ClaimWatch {
  readonly #db: Database;
  readonly #find: (text: string) => void;
  #falseSinceMs: number | undefined;
  /** The last commit before the hang that has been judged. */
  #judged: Answer | undefined;

  constructor(db: Database, find: (text: string) => void) {
    this.#db = db;
    this.#find = find;
  }

  /** A host that does not answer claims nothing. */
  async sample(): Promise<void> {
    try {
      const { writable } = this.#db.writer;
      if (writable === undefined) throw new Error('no server is writable');
      const primary = this.#db.lab.host(writable.node);
      await this.#compareReplicas(primary);
      await this.#compareHang(primary);
    } catch {
      this.#falseSinceMs = undefined;
    }
  }

  async #compareReplicas(primary: Host): Promise<void> {
    const report = await this.#db.report(primary);
    const { node, standbys = '' } = this.#db.writer.writable ?? {};
    const names: readonly string[] = standbys.match(/\w+/g) ?? [];
    const claimed = report.copies.find((it) => it.isSynchronous && !names.includes(it.node));
    if (claimed === undefined || report.primary !== node) {
      this.#falseSinceMs = undefined;
      return;
    }
    this.#falseSinceMs ??= nowMs();
    if (nowMs() - this.#falseSinceMs < falseClaimMs) return;
    this.#falseSinceMs = Infinity;
    this.#find(
      `status has shown ${claimed.node} as synchronous for ${falseClaimMs} ms, while ${node} waits for '${standbys}'`,
    );
  }

  async #compareHang(primary: Host): Promise<void> {
    const last = this.#db.writer.commits.at(-1);
    if (last === undefined || last === this.#judged || nowMs() - last.doneMs < hangMs) return;
    const beforeMs = await longestWaitMs(primary);
    if (beforeMs < hangMs) return;
    const { problems } = await this.#db.status(primary);
    if (problems.some(({ severity }) => severity === 'critical')) this.#judged = last;
    else if (beforeMs > silentHangMs && (await longestWaitMs(primary)) > beforeMs) {
      this.#judged = last;
      this.#find(
        `a commit has hung on ${primary.name} for ${beforeMs} ms, and status has no critical problem: ${JSON.stringify(problems)}`,
      );
    }
  }
}

async function longestWaitMs(primary: Host): Promise<number> {
  const query = `select round(1000 * extract(epoch from now() - min(query_start)))
    from pg_stat_activity where wait_event = 'SyncRep' and usename = 'shop'`;
  return Number(await sql(primary, query, 5000));
}
