import { isSameData } from '../../../base/same-data.ts';
import type { Duty, DutyChanges } from '../model/protocol.ts';
import { Departure } from './departure.ts';
import type { Side } from './side.ts';

/** The duties that the host has, so that it gets only their changes. */
export class SentDuties {
  readonly #known = new Map<number, { readonly side: Side; readonly duty: Duty }>();
  readonly #changed = new Set<number>();
  readonly #resets: number[] = [];
  #isExpecting = false;

  sideOf(id: number): Side | undefined {
    return this.#known.get(id)?.side;
  }

  follow(side: Side): void {
    const { dutyId: id, duty } = side;
    if (duty === undefined) return this.end(side);
    if (!isSameData(duty, this.#known.get(id)?.duty)) this.#changed.add(id);
    this.#known.set(id, { side, duty });
  }

  end(side: Side): void {
    if (!this.#known.delete(side.dutyId)) return;
    this.#changed.add(side.dutyId);
    if (side instanceof Departure && side.resets) this.#resets.push(side.dutyId);
  }

  /** Undefined: the host is up to date. */
  take(isExpecting: boolean): DutyChanges | undefined {
    if (this.#changed.size === 0 && isExpecting === this.#isExpecting) return undefined;
    const ids = [...this.#changed];
    this.#changed.clear();
    this.#isExpecting = isExpecting;
    return {
      duties: ids.flatMap((id) => this.#known.get(id)?.duty ?? []),
      ended: ids.filter((id) => !this.#known.has(id)),
      resets: this.#resets.splice(0),
      isExpecting,
    };
  }
}
