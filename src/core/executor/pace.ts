import { addMs, earliest, type Instant } from '../../base/instant.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import type { Operation } from '../../model/operation.ts';

/** An operation that takes longer mostly waits, but not for the processor, so it does not slow down others. */
const BEGINNING_MS = 2000;
/** Actions that free resources of the machine, or that other operations wait for. */
const urgent: readonly Operation['action'][] = ['stop', 'kill', 'demote', 'notify'];

/**
 * Limits how many operations begin at the same time, so that the start of a hundred resources does not slow down those
 * that already run on the machine. An operation counts only for its first seconds.
 */
export class Pace {
  /** Until when an operation counts, by its id. */
  readonly #beginnings = new Map<number, Instant>();
  #isFull = false;

  /** When there is room again at the latest, if an operation waits for it. */
  deadline(): Instant | undefined {
    return this.#isFull ? earliest(...this.#beginnings.values()) : undefined;
  }

  /** A queue that finds no room asks again in each later round. */
  beginRound(now: Instant): void {
    this.#isFull = false;
    for (const [id, until] of this.#beginnings) if (until <= now) this.#beginnings.delete(id);
  }

  hasRoom({ agent, action }: Operation, operationsMax: number): boolean {
    if (kindOf(agent).isInstant || urgent.includes(action)) return true;
    if (this.#beginnings.size < operationsMax) return true;
    this.#isFull = true;
    return false;
  }

  begun({ id, agent }: Operation, now: Instant): void {
    if (!kindOf(agent).isInstant) this.#beginnings.set(id, addMs(now, BEGINNING_MS));
  }

  ended(id: number): void {
    this.#beginnings.delete(id);
  }
}
