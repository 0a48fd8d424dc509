import type { LogCondition, RaftStart, RaftWrite } from '../../../src/core/raft/contract.ts';
import type { Entry, RaftSnapshot, SnapshotFile } from '../../../src/core/raft/entry.ts';

/** A write, or the removal of a file that waits for the writes before it. */
interface Pending {
  readonly ticket: number;
  readonly write?: RaftWrite<SnapshotFile>;
  readonly released?: string;
}

/** The disk of one simulated server. What was not synced is lost in a crash, except for a part that chance decides. */
export class SimDisk {
  #term = 0;
  #votedFor: RaftWrite['votedFor'];
  #commit = 0;
  #condition: LogCondition = 'whole';
  /** The content before a damaged place, which the next start notices; undefined: no file is damaged. */
  #readable: SimDisk | undefined;
  #snapshot: RaftSnapshot<SnapshotFile> | undefined;
  #entries: Entry[] = [];
  readonly #files = new Map<string, Buffer>();
  #pending: Pending[] = [];
  #fileNumber = 0;

  write(ticket: number, write: RaftWrite<SnapshotFile>): void {
    this.#pending.push({ ticket, write });
  }

  /** The last write that was begun, if any is not on disk. */
  get lastTicket(): number | undefined {
    return this.#pending.at(-1)?.ticket;
  }

  /** Everything up to this write is on disk. */
  synced(ticket: number): void {
    while (this.#pending[0] !== undefined && this.#pending[0].ticket <= ticket) {
      this.#carryOut(this.#pending[0]);
      this.#pending.shift();
    }
  }

  /** Power is lost: only `kept` of the writes that were not synced are there. */
  crash(kept: (pending: number) => number): void {
    const count = kept(this.#pending.length);
    for (const pending of this.#pending.slice(0, count)) this.#carryOut(pending);
    this.#pending = [];
  }

  get isWhole(): boolean {
    return this.#condition === 'whole' && this.#readable === undefined;
  }

  /** A disk with all that is durable on this one now. */
  copy(): SimDisk {
    const copy = new SimDisk();
    const { entries, ...rest } = this.start();
    copy.#apply({ commit: 0, ...rest, append: entries });
    for (const [name, data] of this.#files) copy.#files.set(name, data);
    copy.#fileNumber = this.#fileNumber;
    return copy;
  }

  damage(readable: SimDisk): void {
    this.#readable = readable;
  }

  /** The disk after a server has opened the log, as with `openOrReplace`. */
  open(): SimDisk {
    const readable = this.#condition === 'differs' ? this : this.#readable;
    return readable === undefined ? this : this.replacement(readable);
  }

  /** The log that takes the place of a damaged one. */
  replacement(_readable: SimDisk): SimDisk {
    const empty = new SimDisk();
    empty.#condition = 'damaged';
    return empty;
  }

  start(): Omit<RaftStart<SnapshotFile>, 'self' | 'configuration' | 'settings' | 'prng'> {
    return {
      ...(this.#condition === 'whole' ? {} : { condition: this.#condition }),
      term: this.#term,
      ...(this.#votedFor === undefined ? {} : { votedFor: this.#votedFor }),
      commit: this.#commit,
      ...(this.#snapshot === undefined ? {} : { snapshot: this.#snapshot }),
      entries: [...this.#entries],
    };
  }

  addFile(pieces: readonly Uint8Array[]): SnapshotFile {
    this.#fileNumber += 1;
    const name = `snapshot-${this.#fileNumber}`;
    const data = Buffer.concat(pieces);
    this.#files.set(name, data);
    return { name, bytes: data.length };
  }

  read(name: string, offset: number, length: number): Buffer {
    const data = this.#files.get(name);
    if (data === undefined) throw new Error(`simulated disk: no file ${name}`);
    return data.subarray(offset, offset + length);
  }

  /** Until the writes before this call are on disk, the snapshot there may be this file. */
  release(name: string): void {
    const ticket = this.lastTicket;
    if (ticket === undefined) this.#files.delete(name);
    else this.#pending.push({ ticket, released: name });
  }

  #carryOut({ write, released }: Pending): void {
    if (write !== undefined) this.#apply(write);
    if (released !== undefined) this.#files.delete(released);
  }

  #apply(write: RaftWrite<SnapshotFile>): void {
    this.#term = write.term;
    this.#votedFor = write.votedFor;
    this.#commit = write.commit;
    this.#condition = write.condition ?? this.#condition;
    if (write.piece !== undefined) {
      const { file, offset, bytes } = write.piece;
      const before = this.#files.get(file)?.subarray(0, offset) ?? Buffer.alloc(0);
      this.#files.set(file, Buffer.concat([before, bytes]));
    }
    if (write.snapshot !== undefined) this.#snapshot = write.snapshot;
    const { discardBefore = 0, truncateFrom = Infinity, append = [] } = write;
    if (discardBefore > 0 || truncateFrom < Infinity) {
      this.#entries = this.#entries.filter(
        ({ index }) => index >= discardBefore && index < truncateFrom,
      );
    }
    this.#entries.push(...append);
  }
}
