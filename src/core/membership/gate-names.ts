import {
  type GateNumber,
  gateNumber,
  type InheritedGates,
  nameIn,
} from '../../model/lease/gate-number.ts';
import type { OpenedGate } from './heart-machine.ts';
import type { Incarnation } from './packet.ts';

/** On its host, the gates of an incarnation may have the number of an earlier one (H7), or of a time alone. */
export class GateNames {
  readonly #inherited = new Map<Incarnation, InheritedGates>();

  continues(incarnation: Incarnation, { gate, keptGate }: InheritedGates): void {
    if ((gate ?? keptGate) !== undefined) this.#inherited.set(incarnation, { gate, keptGate });
  }

  inheritedBy(incarnation: Incarnation): InheritedGates {
    return this.#inherited.get(incarnation) ?? {};
  }

  numberOf(incarnation: Incarnation, keeps: boolean): GateNumber {
    return gateNumber(nameIn(this.inheritedBy(incarnation), keeps) ?? incarnation, keeps);
  }

  opened(incarnation: Incarnation, keeps: boolean): OpenedGate {
    const gate = this.numberOf(incarnation, keeps);
    return keeps || gate === incarnation ? { gate } : { gate, usedBy: incarnation };
  }

  forgetBefore(oldest: Incarnation): void {
    for (const former of this.#inherited.keys())
      if (former < oldest) this.#inherited.delete(former);
  }
}
