import type { UnitState } from './systemd-bus.ts';

export interface RecentUnit {
  /** Its object path. */
  readonly path: string;
  /** Its state at the end of a stop. Without a permit it cannot have started since. */
  readonly stopped?: UnitState;
}

/** After this time an administrator may have changed the files of the unit. */
const freshMs = 50;

/**
 * The answers of systemd that one step of a restart passes to the next: from the death of a unit to its stop, and from there to
 * its start. Each question that this saves takes some milliseconds in which clients get no answer.
 */
export class RecentUnits {
  readonly #units = new Map<string, RecentUnit & { readonly atMs: number }>();

  note(unit: string, known: RecentUnit): void {
    this.#units.set(unit, { ...known, atMs: performance.now() });
  }

  /** Only the next operation on the unit gets them. */
  take(unit: string): RecentUnit | undefined {
    const known = this.#units.get(unit);
    this.#units.delete(unit);
    return known !== undefined && performance.now() - known.atMs < freshMs ? known : undefined;
  }
}
