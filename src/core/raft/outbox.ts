import { assert } from '../../base/assert.ts';
import { type Instant, msBetween } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { LogCondition, RaftEffect, RaftWrite, SnapshotPiece } from './contract.ts';
import type { Entry, RaftSnapshot, SnapshotData } from './entry.ts';
import type { RaftLog } from './log.ts';
import type { RaftMessage } from './messages.ts';
import type { RaftNote } from './notes.ts';

/** Included in every write: the present term, vote and commit. */
export interface HardState {
  readonly term: number;
  readonly votedFor: NodeId | undefined;
}

interface PendingWrite {
  readonly ticket: number;
  readonly since: Instant;
  /** The log up to here will be on disk; lowered when a newer leader replaces the end of the log. */
  stableTo: number;
  /** Messages that become true only when this is on disk. */
  readonly replies: Reply[];
}

interface Reply {
  readonly to: NodeId;
  readonly message: RaftMessage;
}

/**
 * Collects the effects of one step, and keeps the messages that wait for the disk. All changes of the durable state
 * in one step are one write.
 */
export class Outbox {
  #effects: RaftEffect<SnapshotData>[] = [];
  #replies: Reply[] = [];
  #isDirty = false;
  #append: Entry[] = [];
  #truncateFrom: number | undefined;
  #piece: SnapshotPiece | undefined;
  #condition: LogCondition | undefined;
  #snapshot:
    | { readonly snapshot: RaftSnapshot<SnapshotData>; readonly discardBefore: number }
    | undefined;
  /** The writes, in the order of their tickets. */
  #pending: PendingWrite[] = [];
  #nextTicket = 1;
  /** The commit index in the last write; undefined before the first one. */
  #writtenCommit: number | undefined;
  #lastWriteMs = 0;

  /** How long the last finished write took, in milliseconds. */
  get lastWriteMs(): number {
    return this.#lastWriteMs;
  }

  /** The ticket of this step's write, if the step makes one. */
  get ticket(): number {
    return this.#nextTicket;
  }

  emit(effect: RaftEffect<SnapshotData>): void {
    this.#effects.push(effect);
  }

  note(note: RaftNote): void {
    this.#effects.push({ kind: 'note', note });
  }

  send(to: NodeId, message: RaftMessage): void {
    this.#effects.push({ kind: 'send', to, message });
  }

  /** Sends the message when everything that was changed so far is on disk. */
  sendDurable(to: NodeId, message: RaftMessage): void {
    this.#replies.push({ to, message });
  }

  /** Term, vote or both have changed. */
  writeHardState(): void {
    this.#isDirty = true;
  }

  /** Writes the commit index, if it has grown since the last write. Normally it waits for the next entry. */
  writeCommit(commit: number): void {
    if (commit > (this.#writtenCommit ?? commit)) this.#isDirty = true;
  }

  writeEntries(entries: readonly Entry[]): void {
    this.#isDirty = true;
    this.#append.push(...entries);
  }

  /** The log was cut from `index` on: writes in progress count only before that. */
  writeTruncation(index: number): void {
    assert(this.#append.length === 0, 'raft: a step appends and then truncates');
    this.#isDirty = true;
    this.#truncateFrom = index;
    for (const pending of this.#pending) pending.stableTo = Math.min(pending.stableTo, index - 1);
  }

  writeCondition(condition: LogCondition): void {
    this.#isDirty = true;
    this.#condition = condition;
  }

  writePiece(piece: SnapshotPiece): void {
    this.#isDirty = true;
    this.#piece = piece;
  }

  writeSnapshot(snapshot: RaftSnapshot<SnapshotData>, discardBefore: number): void {
    this.#isDirty = true;
    this.#snapshot = { snapshot, discardBefore };
  }

  /**
   * All writes up to `ticket` are on disk: releases their replies, except those of a former term, for which no node
   * waits. Returns the index up to which these writes bring the log on disk.
   */
  persisted(ticket: number, term: number, now: Instant): number {
    assert(ticket < this.#nextTicket, 'raft: a ticket that was never given');
    let stableTo = 0;
    while (this.#pending[0] !== undefined && this.#pending[0].ticket <= ticket) {
      const [done] = this.#pending.splice(0, 1);
      if (done === undefined) break;
      this.#lastWriteMs = msBetween(done.since, now);
      stableTo = Math.max(stableTo, done.stableTo);
      for (const { to, message } of done.replies) {
        if (message.term === term) this.send(to, message);
      }
    }
    return stableTo;
  }

  /** How long the oldest write has been in progress, in milliseconds; 0 if there is none. */
  diskLagMs(now: Instant): number {
    const [oldest] = this.#pending;
    return oldest === undefined ? 0 : msBetween(oldest.since, now);
  }

  /** Ends the step. Its write comes first, so that the disk works while the rest is done. */
  flush(
    state: HardState,
    log: RaftLog,
    role: RaftEffect<SnapshotData> | undefined,
    now: Instant,
  ): readonly RaftEffect<SnapshotData>[] {
    const effects: RaftEffect<SnapshotData>[] = [];
    if (this.#isDirty) effects.push(this.#takeWrite(state, log, now));
    if (role !== undefined) effects.push(role);
    const waitsFor = this.#pending.at(-1);
    for (const reply of this.#replies) {
      if (waitsFor === undefined) this.send(reply.to, reply.message);
      else addReply(waitsFor.replies, reply);
    }
    this.#replies = [];
    const gathered = this.#effects;
    this.#effects = [];
    if (effects.length === 0) return gathered;
    effects.push(...gathered);
    return effects;
  }

  #takeWrite(state: HardState, log: RaftLog, now: Instant): RaftEffect<SnapshotData> {
    const write: RaftWrite<SnapshotData> = {
      term: state.term,
      ...(state.votedFor === undefined ? {} : { votedFor: state.votedFor }),
      commit: log.commit,
      ...(this.#piece === undefined ? {} : { piece: this.#piece }),
      ...this.#snapshot,
      ...(this.#truncateFrom === undefined ? {} : { truncateFrom: this.#truncateFrom }),
      ...(this.#append.length === 0 ? {} : { append: this.#append }),
      ...(this.#condition === undefined ? {} : { condition: this.#condition }),
    };
    this.#writtenCommit = log.commit;
    const ticket = this.#nextTicket;
    this.#nextTicket += 1;
    this.#pending.push({ ticket, since: now, stableTo: log.lastIndex, replies: [] });
    this.#isDirty = false;
    this.#append = [];
    this.#truncateFrom = undefined;
    this.#piece = undefined;
    this.#condition = undefined;
    this.#snapshot = undefined;
    return { kind: 'persist', ticket, write };
  }
}

/** While a disk hangs its leader asks repeatedly: one answer is enough. */
function addReply(replies: Reply[], reply: Reply): void {
  const last = replies.at(-1);
  const isRepeated =
    last?.to === reply.to &&
    last.message.kind === 'append-accepted' &&
    reply.message.kind === 'append-accepted' &&
    last.message.term === reply.message.term &&
    last.message.match <= reply.message.match;
  if (isRepeated) replies.pop();
  replies.push(reply);
}
