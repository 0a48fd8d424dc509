import type { GateNumber } from '../../model/lease/gate-number.ts';
import { type Patience, patienceOf } from './patience.ts';
import type { Family } from './unit-family.ts';
import type { UnitTies } from './unit-ties.ts';

/** For a few units a reload is no slower than the list of all. */
const UNITS_MIN = 4;
const LIST_MS = 5000;

/**
 * systemd reads the drop-ins of a unit when it loads it. So new units that it has not loaded yet are tied before the first question
 * about them. That saves a reload, and a second reading of each unit after it.
 */
export class EarlyTies {
  readonly #ties: UnitTies;
  readonly #loadedUnits: (patience: Patience) => Promise<ReadonlySet<string>>;
  /** Tied units of which systemd has not yet shown that it knows the addition. */
  readonly #unconfirmed = new Set<string>();
  #pending: { readonly units: ReadonlySet<string>; readonly done: Promise<void> } | undefined;

  constructor(ties: UnitTies, loadedUnits: (patience: Patience) => Promise<ReadonlySet<string>>) {
    this.#ties = ties;
    this.#loadedUnits = loadedUnits;
  }

  /** Never fails, because the usual way follows. `isWanted`: the units are still those of the configuration. */
  async tie(
    gates: ReadonlyMap<string, GateNumber | undefined>,
    isWanted: () => boolean,
  ): Promise<void> {
    // The drop-in of a template would hold back all its instances.
    const isNew = (unit: string): boolean =>
      /^[\w.-]+(?:@[\w-]+)?\.service$/.test(unit) &&
      !this.#ties.hasAddition(unit) &&
      !this.#ties.isReleased(unit);
    const units = new Set(gates.keys().filter(isNew));
    if (units.size < UNITS_MIN) return;
    const write = (loaded: ReadonlySet<string>): void => {
      for (const unit of isWanted() ? [...units.difference(loaded)].filter(isNew) : []) {
        this.#unconfirmed.add(unit);
        this.#ties.tie(unit, gates.get(unit));
      }
    };
    const done = this.#loadedUnits(patienceOf(LIST_MS))
      .then(write)
      .catch(() => {});
    this.#pending = { units, done };
    await done;
  }

  /** A question about the unit before then would load it without its addition. */
  untilLoadable(unit: string): Promise<void> | undefined {
    return this.#pending?.units.has(unit) ? this.#pending.done : undefined;
  }

  has(unit: string): boolean {
    return this.#unconfirmed.has(unit);
  }

  /** Whether systemd had loaded the unit after all, for example under another name. True at most once, and then it must reload. */
  cameTooLate({ name, main }: Family): boolean {
    return (
      this.#unconfirmed.delete(name) &&
      (main.id !== name || !main.dropIns.includes(this.#ties.additionPath(name)))
    );
  }
}
