import type { DiskWrite } from '../../../src/core/node/node-io.ts';
import type { Entry } from '../../../src/core/raft/entry.ts';
import type { DiskImage } from '../disk-image.ts';
import { Observer } from '../observer.ts';

/** Passes on every committed entry once and in order, also if a snapshot has replaced it before its commit is known. */
export class CommittedLog extends Observer {
  /** By host: what was ever on its disk. The last entry with an index counts. */
  readonly #written: Map<number, Entry>[] = [];
  readonly #onCommit: (entry: Entry) => void;
  #next = 1;

  constructor(onCommit: (entry: Entry) => void) {
    super();
    this.#onCommit = onCommit;
  }

  override onAgentStart(host: number, image: DiskImage): void {
    this.#write(host, image.entries);
    this.settle(host, image.commit);
  }

  override onDurable(host: number, { raft }: DiskWrite, image: DiskImage): void {
    if (raft === undefined) return;
    this.#write(host, raft.append ?? []);
    this.settle(host, image.commit);
  }

  /** The host knows that all entries up to `commit` are committed. */
  settle(host: number, commit: number): void {
    const written = this.#written[host];
    while (this.#next <= commit) {
      const entry = written?.get(this.#next);
      // It came with a snapshot. Another host has it.
      if (entry === undefined) return;
      this.#next += 1;
      this.#onCommit(entry);
    }
  }

  #write(host: number, entries: readonly Entry[]): void {
    const written = this.#written[host] ?? new Map<number, Entry>();
    this.#written[host] = written;
    for (const entry of entries) written.set(entry.index, entry);
  }
}
