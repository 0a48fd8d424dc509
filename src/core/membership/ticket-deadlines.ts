import type { Instant } from '../../base/instant.ts';
import type { TicketDeadline } from './heart-protocol.ts';
import { never, sooner } from './never.ts';
import type { Incarnation } from './packet.ts';

/**
 * K5: the moments at which the heart ends an incarnation, because it may still run resources of a ticket whose lease is over.
 * The agent moves them with every renewal. An agent that hangs, dies or cannot write does not, and so it cannot delay the end.
 */
export class TicketDeadlines {
  #all: readonly TicketDeadline[];
  #passed: TicketDeadline | undefined;

  constructor(saved: readonly TicketDeadline[] = []) {
    this.#all = saved;
  }

  get all(): readonly TicketDeadline[] {
    return this.#all;
  }

  /** Replaces all. One that has passed stays while its incarnation is the present one, also for the next run of the heart. */
  set(deadlines: readonly TicketDeadline[], present: Incarnation): void {
    if (!this.hasPassed(present)) this.#all = deadlines;
  }

  hasPassed(incarnation: Incarnation | undefined): boolean {
    return this.#passed !== undefined && this.#passed.incarnation === incarnation;
  }

  /** The deadline that ends this incarnation now. It is returned only once. */
  check(present: Incarnation, now: Instant): TicketDeadline | undefined {
    const at = this.due(present);
    if (now < at) return undefined;
    this.#passed = this.#all.find((item) => item.incarnation === present && item.at === at);
    return this.#passed;
  }

  due(present: Incarnation): Instant {
    if (this.hasPassed(present)) return never;
    let due = never;
    for (const { incarnation, at } of this.#all) if (incarnation === present) due = sooner(due, at);
    return due;
  }
}
