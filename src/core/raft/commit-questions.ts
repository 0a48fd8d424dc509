import { type Instant, msBetween } from '../../base/instant.ts';
import type { Prng } from '../../base/prng.ts';

interface Question {
  readonly id: number;
  readonly round: number;
  readonly askedAt: Instant;
  /** What the leader had committed; undefined until it has answered. */
  index: number | undefined;
}

/** The reads of a follower that wait until its leader says how much is committed, and until that is applied (6.4). */
export class CommitQuestions {
  readonly #prng: Prng;
  #questions: Question[] = [];
  /**
   * The round of the last request. It begins at random: a late reply to a former run of this node must not answer a new one.
   */
  #round: number | undefined;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** Returns the round of the request that must be sent. */
  ask(id: number, now: Instant): number {
    this.#round = (this.#round ?? this.#prng.uint32()) + 1;
    this.#questions.push({ id, round: this.#round, askedAt: now, index: undefined });
    return this.#round;
  }

  /** The round of the last request, if it was not answered in `patienceMs`: it may be lost. */
  overdue(now: Instant, patienceMs: number): number | undefined {
    const last = this.#questions.at(-1);
    if (last === undefined || last.index !== undefined) return undefined;
    return msBetween(last.askedAt, now) >= patienceMs ? last.round : undefined;
  }

  /** Also answers the requests before this round. */
  answered(round: number, commit: number): void {
    // This run has not asked that: the reply is for a former one.
    if (round > (this.#round ?? 0)) return;
    for (const question of this.#questions) {
      if (question.round <= round) question.index ??= commit;
    }
  }

  /** The questions whose index was applied. */
  takeConfirmed(applied: number): readonly { readonly id: number; readonly index: number }[] {
    const confirmed: { readonly id: number; readonly index: number }[] = [];
    while (this.#questions[0] !== undefined) {
      const { id, index } = this.#questions[0];
      if (index === undefined || index > applied) break;
      confirmed.push({ id, index });
      this.#questions.shift();
    }
    return confirmed;
  }

  /** All questions, because the leader that was asked no longer leads. */
  takeAll(): readonly number[] {
    const ids = this.#questions.map(({ id }) => id);
    this.#questions = [];
    return ids;
  }
}
