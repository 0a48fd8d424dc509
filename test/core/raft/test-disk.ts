import type {
  LogCondition,
  RaftStart,
  RaftWrite,
  SnapshotPiece,
} from '../../../src/core/raft/contract.ts';
import type {
  Entry,
  RaftSnapshot,
  SnapshotData,
  SnapshotFile,
} from '../../../src/core/raft/entry.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { must } from './oracle.ts';

export type DiskContents = Pick<
  RaftStart<SnapshotData>,
  'term' | 'votedFor' | 'commit' | 'snapshot' | 'entries' | 'condition'
>;

/** A disk that does what `RaftWrite<SnapshotData>` says, write by write. What was not written, a crash loses. */
export class TestDisk {
  term = 0;
  votedFor: NodeId | undefined;
  commit = 0;
  snapshot: RaftSnapshot<SnapshotData> | undefined;
  entries: Entry[] = [];
  condition: LogCondition | undefined;
  /** Of snapshots: the present one, others that are still sent, and parts of one that is received. */
  readonly files: Map<string, Buffer> = new Map();
  #created = 0;

  write(write: RaftWrite<SnapshotData>): void {
    this.term = write.term;
    this.votedFor = write.votedFor;
    this.commit = write.commit;
    this.condition = write.condition ?? this.condition;
    if (write.piece !== undefined) this.#writePiece(write.piece);
    if (write.snapshot !== undefined) this.snapshot = write.snapshot;
    const { discardBefore, truncateFrom } = write;
    if (discardBefore !== undefined) {
      this.entries = this.entries.filter((entry) => entry.index >= discardBefore);
    }
    if (truncateFrom !== undefined) {
      this.entries = this.entries.filter((entry) => entry.index < truncateFrom);
    }
    if (write.append !== undefined) this.entries.push(...write.append);
  }

  /** As a process finds it that starts: only the file of the present snapshot is still of use. */
  read(): DiskContents {
    const { data } = this.snapshot ?? {};
    for (const name of this.files.keys()) {
      if (typeof data !== 'object' || data.name !== name) this.files.delete(name);
    }
    return {
      term: this.term,
      ...(this.votedFor === undefined ? {} : { votedFor: this.votedFor }),
      commit: this.commit,
      ...(this.snapshot === undefined ? {} : { snapshot: this.snapshot }),
      entries: [...this.entries],
      condition: this.condition,
    };
  }

  /** Replaces everything: by an earlier state, or by the empty log that follows a damaged one. */
  replace(contents: DiskContents = { term: 0, entries: [], condition: 'damaged' }): void {
    this.term = contents.term;
    this.votedFor = contents.votedFor;
    this.commit = contents.commit ?? 0;
    this.snapshot = contents.snapshot;
    this.entries = [...contents.entries];
    this.condition = contents.condition;
  }

  createFile(text: string): SnapshotFile {
    this.#created += 1;
    const name = `own-${this.#created}`;
    const bytes = Buffer.from(text);
    this.files.set(name, bytes);
    return { name, bytes: bytes.length };
  }

  readFile(file: SnapshotFile): Buffer {
    const bytes = this.files.get(file.name);
    must(bytes?.length === file.bytes, `the file ${file.name} is not complete, or gone`);
    return bytes ?? Buffer.alloc(0);
  }

  textOf({ data }: RaftSnapshot<SnapshotData>): string {
    return typeof data === 'string' ? data : this.readFile(data).toString();
  }

  #writePiece({ file, offset, bytes }: SnapshotPiece): void {
    const before = offset === 0 ? Buffer.alloc(0) : this.files.get(file);
    must(before?.length === offset, `a gap in ${file} at ${offset}`);
    this.files.set(file, Buffer.concat([before ?? Buffer.alloc(0), bytes]));
  }
}
