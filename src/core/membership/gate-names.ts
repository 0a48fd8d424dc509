import { type GateNumber, gateNumber } from '../../model/gate-number.ts';
import type { Incarnation } from './packet.ts';

/** H7: on its host, the gates of an incarnation may have the number of an earlier one. */
export class GateNames {
  readonly #earlier = new Map<Incarnation, Incarnation>();

  continues(incarnation: Incarnation, earlier: Incarnation | undefined): void {
    if (earlier !== undefined) this.#earlier.set(incarnation, earlier);
  }

  earlierOf(incarnation: Incarnation): Incarnation | undefined {
    return this.#earlier.get(incarnation);
  }

  numberOf(incarnation: Incarnation, keeps: boolean): GateNumber {
    return gateNumber(this.#earlier.get(incarnation) ?? incarnation, keeps);
  }

  forgetBefore(oldest: Incarnation): void {
    for (const former of this.#earlier.keys()) if (former < oldest) this.#earlier.delete(former);
  }
}
