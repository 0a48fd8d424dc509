import type { Entry, RaftSnapshot, SnapshotData, SnapshotFile } from '../../core/raft/entry.ts';
import type {
  Facts,
  HardState,
  LogHealth,
  RecordWrite,
  StoredRecords,
} from './record-log-contract.ts';

/** Where a log ends, and where its snapshot does. */
interface LogEnd {
  readonly lastIndex: number;
  readonly snapshotIndex: number;
}

/** The end of a log after one more write; undefined if its entries would not follow the last one. */
function endAfter(end: LogEnd, raft: RecordWrite<SnapshotData>): LogEnd | undefined {
  const { snapshot, discardBefore = 0, truncateFrom = Number.POSITIVE_INFINITY } = raft;
  const snapshotIndex = snapshot?.index ?? end.snapshotIndex;
  const kept = Math.min(Math.max(end.lastIndex, discardBefore - 1), truncateFrom - 1);
  let lastIndex = Math.max(kept, snapshotIndex);
  for (const { index } of raft.append ?? []) {
    if (index !== lastIndex + 1) return undefined;
    lastIndex = index;
  }
  return { lastIndex, snapshotIndex };
}

/** What the beginning of a segment repeats of the earlier ones, so that they can be removed. */
export interface Checkpoint<Data extends SnapshotData = SnapshotFile> extends LogHealth {
  readonly hardState: HardState;
  readonly snapshot?: RaftSnapshot<Data>;
  readonly facts?: Facts;
  readonly end: LogEnd;
  /** Entries with a smaller index are of no use. */
  readonly discardBefore: number;
}

export const emptyCheckpoint: Checkpoint<never> = {
  hardState: { term: 0, commit: 0 },
  end: { lastIndex: 0, snapshotIndex: 0 },
  discardBefore: 0,
};

function healthOf(condition: LogHealth['condition'], damage: LogHealth['damage']): LogHealth {
  if (condition === undefined || condition === 'whole') return {};
  return damage === undefined ? { condition } : { condition, damage };
}

/** The checkpoint after one more write; undefined if its entries would not follow the last one. */
export function checkpointAfter<Data extends SnapshotData>(
  before: Checkpoint<Data>,
  write: RecordWrite<Data>,
): Checkpoint<Data> | undefined {
  const end = endAfter(before.end, write);
  if (end === undefined) return undefined;
  const { term, votedFor, commit, snapshot = before.snapshot } = write;
  const facts = write.facts === undefined ? before.facts : { ...before.facts, ...write.facts };
  return {
    hardState: { term, commit, ...(votedFor === undefined ? {} : { votedFor }) },
    ...(snapshot === undefined ? {} : { snapshot }),
    ...(facts === undefined ? {} : { facts }),
    ...healthOf(write.condition ?? before.condition, before.damage),
    end,
    discardBefore: Math.max(write.discardBefore ?? 0, before.discardBefore),
  };
}

/** The content of a log, computed from the writes in its segments. */
export class RecordReplay<Data extends SnapshotData = SnapshotFile> {
  #checkpoint: Checkpoint<Data>;
  #entries: Entry[] = [];

  constructor(first: Checkpoint<Data>) {
    this.#checkpoint = first;
  }

  get checkpoint(): Checkpoint<Data> {
    return this.#checkpoint;
  }

  /** The beginning of a segment also has the values of the segment that it has replaced. */
  beginSegment({ hardState, facts, condition, damage }: Checkpoint<Data>): void {
    const { condition: _condition, damage: _damage, ...before } = this.#checkpoint;
    this.#checkpoint = {
      ...before,
      ...healthOf(condition, damage),
      hardState,
      ...(facts === undefined ? {} : { facts }),
    };
  }

  /** False if entries are missing before this write. */
  apply(write: RecordWrite<Data>): boolean {
    const next = checkpointAfter(this.#checkpoint, write);
    if (next === undefined) return false;
    this.#checkpoint = next;
    const { truncateFrom, append = [] } = write;
    while (truncateFrom !== undefined && (this.#entries.at(-1)?.index ?? 0) >= truncateFrom) {
      this.#entries.pop();
    }
    for (const entry of append) this.#entries.push(entry);
    return true;
  }

  /** Undefined if entries after the snapshot are missing. */
  stored(): StoredRecords<Data> | undefined {
    const { hardState, end, discardBefore, ...rest } = this.#checkpoint;
    const first = this.#entries.findIndex(({ index }) => index >= discardBefore);
    const entries = first < 0 ? [] : this.#entries.slice(first);
    const begin = entries[0]?.index ?? end.lastIndex + 1;
    if (begin > end.snapshotIndex + 1) return undefined;
    return { ...hardState, ...rest, entries };
  }
}
