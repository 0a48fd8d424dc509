import { appendFile, mkdir, readFile, rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { AuditRecord } from '../model/security/audit.ts';
import { WorkQueue } from '../runtime/work-queue.ts';

/** A longer file is renamed and replaces the previous one. */
const FILE_MAX_BYTES = 1_000_000;

/**
 * The changes and refusals of one node, on its disk: one line of JSON each. Refusals have files of their own, so that
 * repeated refusals cannot push out the changes of others.
 */
export class AuditBook {
  readonly #directory: string;
  readonly #onTrouble: (reason: string) => void;
  /** Writes come one after the other, in the background. */
  readonly #writes = new WorkQueue();
  #isInTrouble = false;

  constructor(directory: string, onTrouble: (reason: string) => void) {
    this.#directory = directory;
    this.#onTrouble = onTrouble;
  }

  write(record: AuditRecord): void {
    void this.#writes.run(async () => {
      try {
        await this.#append(record);
        this.#isInTrouble = false;
      } catch (error) {
        if (!this.#isInTrouble) this.#onTrouble(error instanceof Error ? error.message : 'unknown');
        this.#isInTrouble = true;
      }
    });
  }

  /** The newest ones, oldest first. */
  async newest(limit: number): Promise<readonly AuditRecord[]> {
    await this.#writes.settled();
    const files = [...outcomes].flatMap((name) => [this.#path(name, '.old'), this.#path(name)]);
    const found = (await Promise.all(files.map(readRecords))).flat();
    return found.toSorted((a, b) => a.atMs - b.atMs).slice(-limit);
  }

  settled(): Promise<void> {
    return this.#writes.settled();
  }

  async #append(record: AuditRecord): Promise<void> {
    const path = this.#path(record.outcome);
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    const size = await stat(path).then(
      (found) => found.size,
      () => 0,
    );
    if (size > FILE_MAX_BYTES) await rename(path, this.#path(record.outcome, '.old'));
    await appendFile(path, `${JSON.stringify(record)}\n`, { mode: 0o600 });
  }

  #path(outcome: AuditRecord['outcome'], suffix = ''): string {
    return join(this.#directory, `${outcome}${suffix}`);
  }
}

const outcomes = ['changed', 'refused'] as const;

/** A line that a crash cut off is left out. */
async function readRecords(path: string): Promise<readonly AuditRecord[]> {
  const text = await readFile(path, 'utf8').catch(() => '');
  return text.split('\n').flatMap((line) => {
    try {
      return line === '' ? [] : [JSON.parse(line) as AuditRecord];
    } catch {
      return [];
    }
  });
}
