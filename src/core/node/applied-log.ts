import { assert } from '../../base/assert.ts';
import { addMs, type Instant } from '../../base/instant.ts';
import type { Command } from '../../model/command.ts';
import type { Outcome } from '../../model/outcome.ts';
import type { RaftInput } from '../raft/contract.ts';
import type { Entry, RaftSnapshot } from '../raft/entry.ts';
import { ClusterState } from '../store/cluster-state.ts';
import type { SnapshotText } from '../store/snapshot-text.ts';
import { defaultLogLimits } from './node-io.ts';

/** Characters of a snapshot that are written in one step, and the time for other work after each step. */
const CHARACTERS_PER_STEP = 1_000_000;
const PAUSE_MS = 5;

/** The log as far as it is applied: the resulting state, and when a snapshot should replace its entries. */
export class AppliedLog {
  #state: ClusterState;
  #sinceSnapshot = 0;
  /** Entries after the last snapshot until a new one is made. */
  readonly #snapshotEvery: number;
  /** The snapshot that is being written, and when to continue with it. */
  #writing: { readonly text: SnapshotText; nextAt: Instant } | undefined;

  constructor(
    snapshot: RaftSnapshot | undefined,
    snapshotEvery: number = defaultLogLimits.snapshotEvery,
  ) {
    this.#snapshotEvery = snapshotEvery;
    this.#state = snapshot === undefined ? new ClusterState() : ClusterState.restore(snapshot.data);
  }

  /** A new object after a snapshot was received. */
  get state(): ClusterState {
    return this.#state;
  }

  restore(snapshot: RaftSnapshot): void {
    this.#state = ClusterState.restore(snapshot.data);
    this.#writing = undefined;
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
    if (entry.kind === 'command') {
      const command = entry.command as Command;
      return { command, outcome: this.#state.apply(command, entry.index) };
    }
    this.#state.skip(entry.index);
    if (entry.kind === 'configuration') {
      this.#state.votersChanged(entry.configuration.voters, entry.configuration.atMs);
    }
    return undefined;
  }

  /** Continues with a snapshot that is due. Returns Raft's input once it is complete. */
  dueSnapshot(now: Instant): (RaftInput & { readonly kind: 'snapshot' }) | undefined {
    if (this.#writing === undefined) {
      if (this.#sinceSnapshot < this.#snapshotEvery) return undefined;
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
