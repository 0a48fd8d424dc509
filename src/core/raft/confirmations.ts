import { assert } from '../../base/assert.ts';

/** A question that a round of heartbeats answers. */
interface Pending<Question> {
  readonly question: Question;
  readonly round: number;
  /** The commit index when the round began: the least that a read must show. */
  readonly index: number;
}

export interface Confirmed<Question> {
  readonly question: Question;
  readonly index: number;
}

/**
 * Confirms leadership for reads (6.4). Questions that arrive during a round wait for the next one, so that many
 * readers share the heartbeats.
 */
export class Confirmations<Question> {
  /** The questions that are not in a round yet. */
  #waiting: Question[] = [];
  /** The questions that are in the present round, or confirmed and waiting to be applied; by ascending round and index. */
  #asked: Pending<Question>[] = [];
  /** The latest round that began. Heartbeats carry it. */
  #round = 0;
  /** The latest round that a quorum has answered. */
  #answered = 0;

  get round(): number {
    return this.#round;
  }

  /** Whether a quorum has yet to answer the latest round. */
  get isOpen(): boolean {
    return this.#answered < this.#round;
  }

  ask(question: Question): void {
    this.#waiting.push(question);
  }

  /** Begins a round if one is needed and none is in progress; returns true if its heartbeats must be sent. */
  begin(commit: number): boolean {
    if (this.#waiting.length === 0 || this.isOpen) return false;
    this.#round += 1;
    for (const question of this.#waiting) {
      this.#asked.push({ question, round: this.#round, index: commit });
    }
    this.#waiting = [];
    return true;
  }

  /** A quorum has answered `round`. */
  answered(round: number): void {
    assert(round <= this.#round, 'raft: an answer to a round that never began');
    this.#answered = Math.max(this.#answered, round);
  }

  /** The questions whose round was answered and whose index was applied. */
  takeConfirmed(applied: number): readonly Confirmed<Question>[] {
    const isOpen = (pending: Pending<Question>): boolean =>
      pending.round > this.#answered || pending.index > applied;
    if (this.#asked[0] === undefined || isOpen(this.#asked[0])) return [];
    const open = this.#asked.findIndex(isOpen);
    return this.#asked.splice(0, open < 0 ? this.#asked.length : open);
  }

  /** All questions without an answer, because the leader has stepped down. */
  takeAll(): readonly Question[] {
    const questions = [...this.#asked.map(({ question }) => question), ...this.#waiting];
    this.#asked = [];
    this.#waiting = [];
    return questions;
  }
}
