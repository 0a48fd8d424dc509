import { addMs, type Instant } from '../../base/instant.ts';
import type { InstanceId } from '../../model/ids.ts';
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
  /** The instances that have found no room, oldest first. */
  readonly #line = new Set<InstanceId>();

  /** When there is room again at the latest, if an operation waits for it. */
  deadline(): Instant | undefined {
    return this.#line.size > 0 ? this.#beginnings.values().next().value : undefined;
  }

  /** Yields the instances that have waited, for as long as there is room. */
  *admit(operationsMax: number, now: Instant): Iterable<InstanceId> {
    for (const [id, until] of this.#beginnings) {
      if (until > now) break;
      this.#beginnings.delete(id);
    }
    for (const instance of this.#line) {
      if (this.#beginnings.size >= operationsMax) return;
      this.#line.delete(instance);
      yield instance;
    }
  }

  hasRoom({ agent, action, instance }: Operation, operationsMax: number): boolean {
    if (kindOf(agent).isInstant || urgent.includes(action)) return true;
    if (this.#beginnings.size < operationsMax) return true;
    this.#line.add(instance);
    return false;
  }

  begun({ id, agent }: Operation, now: Instant): void {
    if (!kindOf(agent).isInstant) this.#beginnings.set(id, addMs(now, BEGINNING_MS));
  }

  ended(id: number): void {
    this.#beginnings.delete(id);
  }
}
