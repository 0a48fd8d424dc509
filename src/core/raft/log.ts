import { assert, defined } from '../../base/assert.ts';
import { ConfigurationHistory, type ConfigurationRecord } from './configuration.ts';
import type { Entry, RaftConfiguration, RaftSnapshot, SnapshotData } from './entry.ts';
import { approximateBytes } from './size.ts';

export interface LogStart {
  readonly commit: number;
  readonly snapshot: RaftSnapshot<SnapshotData> | undefined;
  readonly entries: readonly Entry[];
  readonly configuration: RaftConfiguration;
}

/** A position in the log: an index and the term of the entry there. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/**
 * The log of one node: a base, and the entries after it.
 *
 * Invariants: base ≤ snapshot ≤ applied ≤ commit ≤ last, and applied ≤ stable ≤ last; only while
 * a received snapshot is on its way to the disk, applied and stable are behind it. Terms never
 * fall along the log. Nothing up to `commit` ever changes.
 */
export class RaftLog {
  /** The entry before the first that is kept: only its position is known. */
  #base: LogPosition;
  #entries: Entry[];
  #configurations: ConfigurationHistory;
  #snapshot: RaftSnapshot<SnapshotData> | undefined;
  /** Everything up to here is held by a quorum, as far as this node knows. Only grows. */
  #commit: number;
  /** Everything up to here was passed to the state machine. Only grows. */
  #applied: number;
  /** Everything up to here is on this node's disk. */
  #stable: number;
  #appliesUnwritten = false;
  /** Up to here entries were applied before the disk had them; it may still lack them. */
  #unwrittenTo = 0;

  constructor(start: LogStart) {
    const { snapshot, entries } = start;
    const [first] = entries;
    const keepsTail =
      snapshot !== undefined && first !== undefined && first.index <= snapshot.index;
    this.#snapshot = snapshot;
    this.#base = keepsTail ? first : (snapshot ?? { index: 0, term: 0 });
    this.#entries = [];
    this.#configurations = new ConfigurationHistory({
      index: 0,
      configuration: start.configuration,
    });
    if (snapshot !== undefined) this.#configurations = new ConfigurationHistory(recordOf(snapshot));
    this.#commit = Math.max(start.commit, snapshot?.index ?? 0);
    this.#applied = snapshot?.index ?? 0;
    this.append(keepsTail ? entries.slice(1) : entries);
    this.#stable = this.lastIndex;
    assert(this.#commit <= this.lastIndex, 'raft: the disk has lost committed entries');
  }

  get baseIndex(): number {
    return this.#base.index;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#base.term;
  }

  get commit(): number {
    return this.#commit;
  }

  get applied(): number {
    return this.#applied;
  }

  get stable(): number {
    return this.#stable;
  }

  get snapshot(): RaftSnapshot<SnapshotData> | undefined {
    return this.#snapshot;
  }

  /** The configuration in force: the latest one in the log, committed or not (4.1). */
  get configuration(): ConfigurationRecord {
    return this.#configurations.latest;
  }

  get committedConfiguration(): ConfigurationRecord {
    return this.#configurations.at(this.#commit);
  }

  /** The term of the entry at an index, or undefined if this log does not contain it. */
  termAt(index: number): number | undefined {
    if (index === this.#base.index) return this.#base.term;
    return this.#entries[index - this.#base.index - 1]?.term;
  }

  /** The entries from one index to another, both included, which must be there. */
  between(from: number, to: number): readonly Entry[] {
    assert(from > this.baseIndex && to <= this.lastIndex, 'raft: entries outside the log');
    return this.#entries.slice(from - this.baseIndex - 1, to - this.baseIndex);
  }

  /** The entries from an index on that fit into one message: at least one if there is one. */
  messageFrom(from: number, maxEntries: number, maxBytes: number): readonly Entry[] {
    const start = from - this.baseIndex - 1;
    assert(start >= 0, 'raft: entries before the log');
    const wanted = this.#entries.slice(start, start + maxEntries);
    let bytes = 0;
    for (const [i, entry] of wanted.entries()) {
      // The last one need not be measured if it is the only one: the common case.
      if (wanted.length > 1) bytes += 32 + approximateBytes(entry);
      if (bytes > maxBytes && i > 0) return wanted.slice(0, i);
    }
    return wanted;
  }

  /** The committed entries after an index that fit into one message; undefined if this log no longer has them. */
  committedAfter(
    index: number,
    maxEntries: number,
    maxBytes: number,
  ): readonly Entry[] | undefined {
    if (index < this.baseIndex) return undefined;
    const count = Math.min(maxEntries, this.#commit - index);
    return count <= 0 ? [] : this.messageFrom(index + 1, count, maxBytes);
  }

  /** Whether a candidate's log with this end is at least as complete as this one (3.6.1). */
  isUpToDate(candidate: LogPosition): boolean {
    if (candidate.term !== this.lastTerm) return candidate.term > this.lastTerm;
    return candidate.index >= this.lastIndex;
  }

  /** Whether this log is too old to contain that entry. */
  endsBefore({ index, term }: LogPosition): boolean {
    return term === this.lastTerm ? this.lastIndex < index : this.lastTerm < term;
  }

  /**
   * The last position at or before `index` whose term is at most `term`: another log with such an entry may still
   * agree with this one up to there. Undefined if that is before the base.
   */
  lastNotAfter(index: number, term: number): LogPosition | undefined {
    if (index < this.baseIndex || term < this.#base.term) return undefined;
    let low = 0;
    let high = Math.max(0, Math.min(index, this.lastIndex) - this.baseIndex);
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (defined(this.#entries[middle - 1], 'raft entry').term <= term) low = middle;
      else high = middle - 1;
    }
    return low === 0 ? this.#base : defined(this.#entries[low - 1], 'raft entry');
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      assert(entry.index === this.lastIndex + 1, 'raft: a gap in the log');
      assert(entry.term >= this.lastTerm, 'raft: a term that falls along the log');
      this.#entries.push(entry);
      // A tail from the disk may hold configurations older than the snapshot's.
      if (entry.kind === 'configuration' && entry.index > this.configuration.index) {
        this.#configurations.add({ index: entry.index, configuration: entry.configuration });
      }
    }
  }

  /** Removes the entries from `index` on, which a newer leader does not have (3.5). */
  truncateFrom(index: number): void {
    assert(index > this.#commit, 'raft: a committed entry must not be removed');
    this.#entries.length = index - this.baseIndex - 1;
    this.#configurations.truncateFrom(index);
    this.#stable = Math.min(this.#stable, index - 1);
  }

  /** Entries up to `index` have reached this node's disk. */
  stableTo(index: number): void {
    assert(index <= this.lastIndex, 'raft: more on disk than in the log');
    this.#stable = Math.max(this.#stable, index);
  }

  commitTo(index: number): void {
    assert(index <= this.lastIndex, 'raft: a commit beyond the log');
    this.#commit = Math.max(this.#commit, index);
  }

  /**
   * While its disk accepts no writes, or with `appliesEarly`, this node relies on what others hold: after a restart it gets
   * the entries from them again. Otherwise only entries on its own disk are applied.
   */
  appliesUnwritten(on: boolean): void {
    this.#appliesUnwritten = on;
  }

  /** The entries that may be passed to the state machine now; from here on they count as applied. */
  takeApplicable(): readonly Entry[] {
    const limit = this.#appliesUnwritten ? this.#commit : Math.min(this.#commit, this.#stable);
    // While a received snapshot is on its way to the disk, the entries after it wait.
    if (limit <= this.#applied || this.#applied < this.baseIndex) return [];
    if (limit > this.#stable) this.#unwrittenTo = limit;
    const entries = this.between(this.#applied + 1, limit);
    this.#applied = limit;
    return entries;
  }

  /** The received snapshot to which the state machine must be set now; from here on it counts as done. */
  takeRestorable(): RaftSnapshot<SnapshotData> | undefined {
    const snapshot = this.#snapshot;
    if (snapshot === undefined || snapshot.index <= this.#applied) return undefined;
    if (snapshot.index > this.#stable) {
      // A file is complete only on disk.
      if (!this.#appliesUnwritten || typeof snapshot.data !== 'string') return undefined;
      this.#unwrittenTo = snapshot.index;
    }
    this.#applied = snapshot.index;
    return snapshot;
  }

  snapshotHead(index: number): Omit<RaftSnapshot, 'data'> | undefined {
    const term = this.termAt(index);
    const { index: configurationIndex, configuration } = this.#configurations.at(index);
    return term === undefined ? undefined : { index, term, configuration, configurationIndex };
  }

  /** A snapshot of this node's own state: keeps a tail of entries before it, within both limits, and what follows. */
  compact(
    index: number,
    data: SnapshotData,
    tailEntries: number,
    tailBytes: number = Number.POSITIVE_INFINITY,
  ): RaftSnapshot<SnapshotData> {
    assert(index <= this.#applied, 'raft: a snapshot of what was not applied');
    this.#snapshot = { ...defined(this.snapshotHead(index), 'term at the snapshot'), data };
    this.#configurations.compactTo(index);
    const baseIndex = this.#tailBase(index, tailEntries, tailBytes);
    const base = { index: baseIndex, term: defined(this.termAt(baseIndex), 'term of the base') };
    this.#entries.splice(0, baseIndex - this.baseIndex);
    this.#base = base;
    return this.#snapshot;
  }

  /** The position before the first entry of the tail that is kept before `index`. */
  #tailBase(index: number, tailEntries: number, tailBytes: number): number {
    const first = Math.max(this.baseIndex, index - tailEntries);
    if (tailBytes === Number.POSITIVE_INFINITY) return first;
    let bytes = 0;
    for (let base = index; base > first; base -= 1) {
      bytes += approximateBytes(this.#entries[base - this.baseIndex - 1]);
      if (bytes > tailBytes) return base;
    }
    return first;
  }

  /** Replaces the whole log with a leader's snapshot. */
  reset(snapshot: RaftSnapshot<SnapshotData>): void {
    assert(snapshot.index > this.#commit, 'raft: a snapshot older than the commit');
    this.#snapshot = snapshot;
    this.#base = { index: snapshot.index, term: snapshot.term };
    this.#entries = [];
    this.#configurations = new ConfigurationHistory(recordOf(snapshot));
    this.#commit = snapshot.index;
    this.#stable = this.#applied;
  }

  /** Checks the whole log: for tests. */
  assertInvariants(): void {
    const snapshotIndex = this.#snapshot?.index ?? 0;
    assert(this.baseIndex <= snapshotIndex, 'raft: entries are missing after the snapshot');
    assert(this.#applied <= this.#commit, 'raft: applied before it was committed');
    const written = Math.max(this.#stable, this.#unwrittenTo);
    assert(this.#applied <= written, 'raft: applied before it was on disk');
    assert(this.#commit <= this.lastIndex, 'raft: a commit beyond the log');
    assert(this.#stable <= this.lastIndex, 'raft: more on disk than in the log');
    assert(this.configuration.index <= this.lastIndex, 'raft: a configuration beyond the log');
    let previous = this.#base;
    for (const entry of this.#entries) {
      assert(entry.index === previous.index + 1, 'raft: a gap in the log');
      assert(entry.term >= previous.term, 'raft: a term that falls along the log');
      previous = entry;
    }
  }
}

function recordOf(snapshot: RaftSnapshot<SnapshotData>): ConfigurationRecord {
  return { index: snapshot.configurationIndex, configuration: snapshot.configuration };
}
