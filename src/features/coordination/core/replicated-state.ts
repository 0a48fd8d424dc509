import type { Instant } from '../../../base/instant.ts';
import { Prng } from '../../../base/prng.ts';
import type { RaftEffect, RaftInput } from '../../../core/raft/contract.ts';
import type { Entry, SnapshotFile } from '../../../core/raft/entry.ts';
import { Raft } from '../../../core/raft/raft.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { ReplicatedTree, TreeOptions } from '../tree/contract.ts';
import { Tree } from '../tree/tree.ts';
import { TreeLoader } from '../tree/tree-loader.ts';
import type { CoordinationEffect, CoordinationStart } from './contract.ts';

/** What the consensus decides about leadership and proposals. */
export type StateEvent = Extract<
  RaftEffect<SnapshotFile>,
  {
    readonly kind:
      | 'role'
      | 'proposed'
      | 'refused'
      | 'leadership-confirmed'
      | 'leadership-unconfirmed';
  }
>;

export interface StateParts {
  readonly tree: TreeOptions;
  readonly emit: (effect: CoordinationEffect) => void;
  readonly decided: (event: StateEvent) => void;
  /** The leader has sent a newer state. What clients watch here is lost. */
  readonly outdated: () => void;
  /** A snapshot has replaced the tree. */
  readonly replaced: (tree: ReplicatedTree) => void;
}

interface SnapshotInProgress {
  readonly index: number;
  readonly pieces: IterableIterator<Uint8Array>;
}

/**
 * The tree and the log that makes it the same on all servers. Committed entries wait here for the end of the turn or for
 * a read, so that the disk and the other servers have their work before this processor applies them.
 */
export class ReplicatedState {
  readonly #parts: StateParts;
  readonly #logBytesMin: number;
  readonly #raft: Raft<SnapshotFile>;
  #tree: ReplicatedTree;
  #committed: Entry[] = [];
  /** A snapshot is being read: entries after it wait. */
  #loading: { readonly file: string; readonly loader: TreeLoader } | undefined;
  #applied: number;
  /** Bytes of the entries since the last snapshot. */
  #logBytes = 0;
  #snapshot: SnapshotInProgress | undefined;
  /** One was asked for, whatever the length of the log. */
  #isSnapshotWanted = false;
  /**
   * Factors from 1 to 2 for the length of the log at which a snapshot is due. All servers have the same log: with the same
   * factor they would write their snapshots at the same time, and no majority would be as quick as usual. The first one
   * goes by the place in the list of members.
   */
  readonly #patience: Prng;
  #nextPatience: number;
  /** The server that sent the last batch. It confirms a commit to its clients, so the other servers get that commit first. */
  lastWriter: NodeId | undefined;

  constructor(start: CoordinationStart, parts: StateParts, now: Instant) {
    const { snapshot } = start.raft;
    this.#parts = parts;
    this.#logBytesMin = start.logBytesMin;
    this.#patience = new Prng(
      [...start.raft.self].reduce((sum, c) => (sum * 31 + c.charCodeAt(0)) | 0, 7),
    );
    const { members } = start.settings;
    const place = members.findIndex(({ node }) => node === start.raft.self);
    this.#nextPatience = 1 + Math.max(0, place) / Math.max(1, members.length);
    this.#tree = new Tree(parts.tree);
    this.#raft = new Raft<SnapshotFile>({ ...start.raft, prng: start.prng }, now);
    this.#applied = snapshot?.index ?? 0;
    if (snapshot !== undefined) this.#load(snapshot.data);
  }

  get raft(): Raft<SnapshotFile> {
    return this.#raft;
  }

  get tree(): ReplicatedTree {
    return this.#tree;
  }

  get isLoading(): boolean {
    return this.#loading !== undefined;
  }

  /** Index of the last entry that is in the tree. */
  get applied(): number {
    return this.#applied;
  }

  feed(input: RaftInput<SnapshotFile>, now: Instant): void {
    let last: RaftEffect<SnapshotFile> | undefined;
    for (const effect of this.#raft.step(input, now)) {
      const isCommit = effect.kind === 'send' && effect.message.kind === 'commit';
      if (isCommit && effect.to === this.lastWriter) last = effect;
      else this.#perform(effect);
    }
    if (last !== undefined) this.#perform(last);
  }

  /** Applies what is committed. The outcomes of this server's operations are reported meanwhile. */
  applyCommitted(): void {
    if (this.#committed.length === 0 || this.#loading !== undefined) return;
    const entries = this.#committed;
    this.#committed = [];
    for (const entry of entries) {
      if (entry.kind === 'command') {
        const command = entry.command as Uint8Array;
        this.#tree.apply(command);
        this.#logBytes += command.length;
      } else if (entry.kind === 'configuration') {
        const { voters, learners } = entry.configuration;
        this.#parts.emit({ kind: 'note', note: { kind: 'members', voters, learners } });
      }
      this.#applied = entry.index;
    }
    this.#beginSnapshot();
  }

  /** A piece of the snapshot that was asked for with `read-snapshot`. */
  snapshotRead(file: string, bytes: Uint8Array, isLast: boolean): void {
    if (this.#loading?.file !== file) return;
    const { loader } = this.#loading;
    loader.add(bytes);
    if (!isLast) return;
    this.#tree = loader.end();
    this.#loading = undefined;
    this.#parts.replaced(this.#tree);
    const { zxid } = this.#tree;
    const { nodes } = this.#tree.counts();
    this.#parts.emit({ kind: 'note', note: { kind: 'state-loaded', nodes, zxid } });
  }

  /** Begins a snapshot, after the one that is being written. */
  makeSnapshot(): void {
    this.#isSnapshotWanted = true;
    this.#beginSnapshot();
  }

  snapshotWritten(file: SnapshotFile | undefined, now: Instant): void {
    const written = this.#snapshot;
    this.#snapshot = undefined;
    if (file === undefined) return;
    if (written === undefined) this.#parts.emit({ kind: 'release-file', file: file.name });
    else this.feed({ kind: 'snapshot', index: written.index, data: file }, now);
    this.#beginSnapshot();
  }

  #perform(effect: RaftEffect<SnapshotFile>): void {
    switch (effect.kind) {
      case 'apply':
        this.#committed.push(...effect.entries);
        return;
      case 'restore':
        this.#parts.outdated();
        this.#committed = [];
        this.#applied = effect.snapshot.index;
        // The one that is being written is older than this.
        this.#snapshot?.pieces.return?.();
        this.#snapshot = undefined;
        this.#load(effect.snapshot.data);
        return;
      case 'note':
        this.#parts.emit({ kind: 'note', note: { kind: 'raft', note: effect.note } });
        return;
      case 'repairing':
        return; // A server makes no promises outside Raft.
      case 'persist':
      case 'send':
      case 'send-piece':
      case 'release-file':
        this.#parts.emit(effect);
        return;
      default:
        this.#parts.decided(effect);
    }
  }

  #load(data: SnapshotFile): void {
    this.#loading = { file: data.name, loader: new TreeLoader(this.#parts.tree) };
    this.#logBytes = 0;
    this.#parts.emit({ kind: 'read-snapshot', file: data });
  }

  #beginSnapshot(): void {
    if (this.#snapshot !== undefined || this.#loading !== undefined) return;
    const usual = Math.max(this.#logBytesMin, this.#tree.counts().bytes / 2);
    const isDue = this.#logBytes >= usual * this.#nextPatience;
    if (!isDue && !this.#isSnapshotWanted) return;
    this.#isSnapshotWanted = false;
    this.#logBytes = 0;
    this.#nextPatience = 1 + this.#patience.fraction();
    const pieces = this.#tree.snapshot();
    this.#snapshot = { index: this.#applied, pieces };
    this.#parts.emit({ kind: 'write-snapshot', pieces });
  }
}
