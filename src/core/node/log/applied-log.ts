import { assert } from '../../../base/assert.ts';
import { addMs, type Instant } from '../../../base/instant.ts';
import { type Command, isForSection } from '../../../model/command.ts';
import { commandLevels } from '../../../model/former-levels.ts';
import type { Outcome } from '../../../model/outcome.ts';
import { isSealed, sealedLines } from '../../../model/quorum/witness-view.ts';
import type { RaftInput } from '../../raft/contract.ts';
import type { Entry, RaftSnapshot } from '../../raft/entry.ts';
import { ClusterState } from '../../store/cluster-state.ts';
import type { SnapshotText } from '../../store/snapshot-text.ts';
import { defaultLogLimits } from '../node-io.ts';

/** Characters of a snapshot that are written in one step, and the time for other work after each step. */
const CHARACTERS_PER_STEP = 1_000_000;
const PAUSE_MS = 5;
/** A node must make and send a sealed snapshot, so a large one is replaced less often. */
const SEALED_CHARACTERS_PER_ENTRY = 2000;

/** The log as far as it is applied: the resulting state, and when a snapshot should replace its entries. */
export class AppliedLog {
  #state = new ClusterState();
  #sinceSnapshot = 0;
  #newerEntry = 0;
  /** Entries after the last snapshot until a new one is made. */
  readonly #snapshotEvery: number;
  /** The snapshot that is being written, and when to continue with it. */
  #writing: { readonly text: SnapshotText; nextAt: Instant } | undefined;
  /**
   * Only on a shared witness whose state lacks the sealed parts of the log: the entries since its snapshot, and after how
   * many it wants the next one.
   */
  #sealed: { readonly since: Entry[]; readonly dueAfter: number } | undefined;

  constructor(
    snapshot: RaftSnapshot | undefined,
    snapshotEvery: number = defaultLogLimits.snapshotEvery,
  ) {
    this.#snapshotEvery = snapshotEvery;
    if (snapshot !== undefined) this.restore(snapshot);
  }

  /** A new object after a snapshot was received. */
  get state(): ClusterState {
    return this.#state;
  }

  /** The index of the last applied entry that a program of the cluster's level cannot apply. A snapshot replaces it immediately. */
  get newerEntry(): number {
    return this.#newerEntry;
  }

  /** A shared witness needs a snapshot from a node. The first one replaces what it has received in plain text. */
  get wantsSnapshot(): boolean {
    return this.#sealed !== undefined && this.#sealed.since.length >= this.#sealed.dueAfter;
  }

  /** A shared witness has sealed entries, and no sealed snapshot yet: nodes may refuse the entries before those. */
  get beginsInPlainText(): boolean {
    return this.#sealed?.dueAfter === 0;
  }

  restore({ data }: Pick<RaftSnapshot, 'data'>): void {
    const [view] = sealedLines(data) ?? [];
    const dueAfter = Math.max(this.#snapshotEvery, data.length / SEALED_CHARACTERS_PER_ENTRY);
    this.#state = ClusterState.restore(view ?? data);
    this.#sealed = view === undefined ? undefined : { since: [], dueAfter };
    this.#writing = undefined;
  }

  /** Puts a sealed snapshot of an applied index under the entries after it. Returns false if it is too old for that. */
  adopt(index: number, data: string): boolean {
    const later = this.#sealed?.since.filter((entry) => entry.index > index) ?? [];
    if (index + later.length !== this.#state.index) return false;
    this.restore({ data });
    for (const entry of later) this.apply(entry);
    return true;
  }

  deadline(): Instant | undefined {
    return this.#writing?.nextAt;
  }

  /**
   * Applies the next committed entry. Returns its command and the outcome; undefined for an entry without a command.
   */
  apply(entry: Entry): { readonly command: Command; readonly outcome: Outcome } | undefined {
    assert(entry.index === this.#state.index + 1, 'node: a gap in the applied log');
    this.#sinceSnapshot += 1;
    const content = entry.kind === 'command' ? entry.command : undefined;
    if (isSealed(content)) this.#sealed ??= { since: [], dueAfter: 0 };
    this.#sealed?.since.push(entry);
    const command = isSealed(content) ? content.shown : (content as Command | undefined);
    if (command !== undefined) {
      const formerLevel = this.#state.level;
      const outcome = this.#state.apply(command, entry.index);
      // A node may have proposed it before the level was lowered.
      if (this.#levelOf(command) > this.#state.level) {
        this.#newerEntry = entry.index;
        this.#replaceEntries();
      }
      // Otherwise a quiet cluster would apply the rules of its first release at every start.
      if (command.kind === 'raise-level' && this.#state.level > formerLevel) this.#replaceEntries();
      return { command, outcome };
    }
    this.#state.skip(entry.index);
    if (entry.kind === 'configuration') {
      this.#state.votersChanged(entry.configuration.voters, entry.configuration.atMs);
    }
    return undefined;
  }

  /** Makes a snapshot of all applied entries due. */
  #replaceEntries(): void {
    this.#sinceSnapshot = this.#snapshotEvery;
    this.#writing = undefined;
  }

  #levelOf(command: Command): number {
    if (isForSection(command)) return this.#state.sections.sectionOf(command).level;
    return commandLevels[command.kind] ?? 1;
  }

  /** Continues with a snapshot that is due. Returns Raft's input once it is complete. */
  dueSnapshot(now: Instant): (RaftInput & { readonly kind: 'snapshot' }) | undefined {
    if (this.#writing === undefined) {
      if (this.#sealed !== undefined || this.#sinceSnapshot < this.#snapshotEvery) return undefined;
      this.#sinceSnapshot = 0;
      this.#writing = { text: this.#state.beginSnapshot(), nextAt: now };
    }
    const { text, nextAt } = this.#writing;
    if (now < nextAt) return undefined;
    const data = text.advance(CHARACTERS_PER_STEP);
    this.#writing = data === undefined ? { text, nextAt: addMs(now, PAUSE_MS) } : undefined;
    return data === undefined ? undefined : { kind: 'snapshot', index: text.index, data };
  }
}
