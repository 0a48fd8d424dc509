/** The one rule for checks that pass: how often a node repeats them, and when (docs/concepts/checks.md). */

import { Heap } from '../../../base/heap.ts';

/** `exempt`: checks that keep their interval, and are only spread over it. */
export type Account = 'own' | 'others' | 'ports' | 'pings' | 'exempt';

/** What one node may spend in a second, in plain connections. */
const PER_SECOND: Readonly<Record<Account, number>> = {
  own: 40,
  others: 20,
  ports: 5,
  pings: 5,
  exempt: Infinity,
};
/** The CPU time of a check, roughly, in plain connections. */
export const checkCosts = { plain: 1, tls: 4, program: 10 } as const;
/** A wake-up of the agent costs as much as a connection, so checks of this total cost share one. */
const BATCH_COST = 10;
/** A shorter interval is the user's choice, and is not charged to the other checks. */
const CHARGED_MIN_MS = 500;
const SHARE_STEP_MS = 100;

export interface IdleCheck {
  readonly everyMs: number;
  readonly cost: number;
}

/**
 * While the checks fit into the account, each has its own interval. Otherwise each gets an equal share, and those that would need
 * more run at a multiple of their interval.
 */
export class IdleBudget<Key> {
  readonly #perSecond: number;
  /** A check keeps its seat, and so its place in the interval, while others come and go. */
  readonly #checks = new Map<Key, IdleCheck & { readonly seat: number }>();
  readonly #freeSeats = new Heap<number>((a, b) => a < b);
  readonly #alike = new Map<string, IdleCheck & { readonly count: number }>();
  /** The least interval of a check with a cost of 1. Undefined: not computed since the last change. */
  #shareMs: number | undefined;

  constructor(account: Account) {
    this.#perSecond = PER_SECOND[account];
  }

  add(key: Key, { everyMs, cost }: IdleCheck): void {
    this.delete(key);
    const check = { everyMs, cost, seat: this.#freeSeats.pop() ?? this.#checks.size };
    this.#checks.set(key, check);
    this.#count(check, 1);
  }

  delete(key: Key): void {
    const check = this.#checks.get(key);
    if (check === undefined) return;
    this.#checks.delete(key);
    this.#freeSeats.push(check.seat);
    this.#count(check, -1);
  }

  isSlowed(key: Key): boolean {
    const check = this.#checks.get(key);
    return check !== undefined && factorOf(check, this.#share()) > 1;
  }

  /** The first turn of a check after a time. One that is not in the budget need not wait. */
  turnAfter(key: Key, afterMs: number): number {
    const check = this.#checks.get(key);
    if (check === undefined) return afterMs;
    const periodMs = check.everyMs * factorOf(check, this.#share());
    const offsetMs = periodMs * phaseOf(Math.floor((check.seat * check.cost) / BATCH_COST));
    return offsetMs + periodMs * (Math.floor((afterMs - offsetMs) / periodMs) + 1);
  }

  /** For a caller that keeps the intervals itself: whether a check that is due may run. */
  allows(key: Key, askedMs: number, nowMs: number): boolean {
    return !this.isSlowed(key) || this.turnAfter(key, askedMs) <= nowMs;
  }

  #count({ everyMs, cost }: IdleCheck, more: number): void {
    const name = `${everyMs} ${cost}`;
    const count = (this.#alike.get(name)?.count ?? 0) + more;
    if (count === 0) this.#alike.delete(name);
    else this.#alike.set(name, { everyMs, cost, count });
    this.#shareMs = undefined;
  }

  #share(): number {
    this.#shareMs ??= 0;
    while (this.#spent(this.#shareMs) > this.#perSecond) this.#shareMs += SHARE_STEP_MS;
    return this.#shareMs;
  }

  #spent(shareMs: number): number {
    return this.#alike.values().reduce((sum, it) => {
      const periodMs = Math.max(CHARGED_MIN_MS, it.everyMs * factorOf(it, shareMs));
      return sum + (1000 * it.count * it.cost) / periodMs;
    }, 0);
  }
}

function factorOf({ everyMs, cost }: IdleCheck, shareMs: number): number {
  return Math.max(1, Math.ceil((shareMs * cost) / everyMs));
}

/** 0, 1/2, 1/4, 3/4, 1/8 and so on: each further batch halves one of the largest gaps. */
function phaseOf(batch: number): number {
  return batch === 0 ? 0 : ((batch % 2) + phaseOf(batch >> 1)) / 2;
}
