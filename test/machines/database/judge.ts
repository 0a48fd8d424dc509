import { setTimeout as pause } from 'node:timers/promises';
import { ClaimWatch } from './claim-watch.ts';
import { CopyWatch } from './copy-watch.ts';
import type { Database } from './database.ts';
import { saveLogs } from './saved-logs.ts';

/** Watches the disks and the status of a database from outside, and keeps a list of what has happened. */
export class Judge {
  readonly copies: CopyWatch;
  readonly #db: Database;
  readonly #lines: string[] = [];
  readonly #findings: string[] = [];
  #isWatching = false;

  constructor(db: Database) {
    this.#db = db;
    this.copies = new CopyWatch(db.nodes, (text) => this.#find(text));
  }

  note(text: string): void {
    const line = `${new Date().toISOString().slice(11, 23)} ${text}`;
    this.#lines.push(line);
    process.stdout.write(`${line}\n`);
  }

  /** Throws if a rule was broken so far. */
  check(): void {
    if (this.#findings.length > 0) throw new Error('a rule was broken');
  }

  /** All nodes must have their data when the work begins. A failure has the findings and the name of a file with the logs. */
  async watch(work: () => Promise<void>): Promise<void> {
    const claims = new ClaimWatch(this.#db, (text) => this.#find(text));
    const timer = setInterval(() => this.copies.sample(), 50);
    this.#isWatching = true;
    const sampling = (async () => {
      for (; this.#isWatching; await pause(1000)) await claims.sample();
    })();
    try {
      await work().finally(() => {
        clearInterval(timer);
        this.#isWatching = false;
      });
      this.check();
    } catch (cause) {
      this.note(`failed: ${cause}`);
      const file = await saveLogs(this.#db, this.#lines);
      const text = cause instanceof Error ? cause.message : cause;
      throw new Error([text, ...this.#findings, `The logs are in ${file}`].join('\n'), { cause });
    } finally {
      await sampling;
    }
  }

  #find(text: string): void {
    this.#findings.push(text);
    this.note(`FINDING: ${text}`);
  }
}
