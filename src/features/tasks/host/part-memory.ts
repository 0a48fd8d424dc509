import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PartId, TaskRunEnd } from '../model.ts';

type KnownEnd = Pick<TaskRunEnd, 'outcome' | 'exitCode'>;

/**
 * The parts of a run that are over on this host, in `/run`: they never begin again by the same entry of the log, also if the
 * next process of the agent has not read the newest entries yet. One short line for each of them.
 */
export class PartMemory {
  readonly #path: string;
  readonly #ends = new Map<string, KnownEnd>();

  constructor(directory: string, run: number) {
    this.#path = join(directory, `${run}.parts`);
    const text = existsSync(this.#path) ? readFileSync(this.#path, 'utf8') : '';
    for (const line of text.split('\n').slice(0, -1)) {
      const [taken = '', part = '', outcome, exitCode] = line.split(' ');
      const end = { outcome: outcome as KnownEnd['outcome'] };
      const code = exitCode === undefined ? {} : { exitCode: Number(exitCode) };
      this.#ends.set(`${taken} ${part}`, { ...end, ...code });
    }
  }

  get isEmpty(): boolean {
    return this.#ends.size === 0;
  }

  endOf({ taken, part }: PartId): TaskRunEnd | undefined {
    const end = this.#ends.get(`${taken} ${part}`);
    if (end === undefined) return undefined;
    const reason = end.exitCode === undefined ? end.outcome : `exit code ${end.exitCode}`;
    return { ...end, reason, durationMs: 0 };
  }

  add({ taken, part }: PartId, { outcome, exitCode }: KnownEnd): void {
    this.#ends.set(`${taken} ${part}`, {
      outcome,
      ...(exitCode === undefined ? {} : { exitCode }),
    });
    const code = exitCode === undefined ? '' : ` ${exitCode}`;
    appendFileSync(this.#path, `${taken} ${part} ${outcome}${code}\n`, { mode: 0o600 });
  }
}
