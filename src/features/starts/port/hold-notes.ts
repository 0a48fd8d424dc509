import type { PortAround } from '../../../daemon/port.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { heldStopText } from '../../../model/resources/by-hand.ts';
import { describeProcess } from '../../../runtime/gate/proc.ts';
import { runProgram } from '../../../runtime/run-program.ts';

/** Explains a stop by hand in the unit's own journal, for a colleague who does not know of the cluster. */
export class HoldNotes {
  readonly #around: PortAround;
  readonly #noted = new Set<InstanceId>();

  constructor(around: PortAround) {
    this.#around = around;
  }

  /** A person who has stopped a unit is about to change its files. */
  get trouble(): readonly string[] {
    const { self, resources } = this.#around;
    return [...this.#noted].flatMap((instance) => {
      const left = resources.units.leftoversOf(instance).slice(0, 3).map(describeProcess);
      const text = `${instance} was stopped by hand on ${self}, but the stop has left processes that may still use its data: ${left.join(', ')}`;
      return left.length === 0 ? [] : text;
    });
  }

  finished({ instance, agent }: Operation, { isStoppedByHand }: OperationResult): void {
    if (!isStoppedByHand) this.#noted.delete(instance);
    if (!isStoppedByHand || this.#noted.has(instance)) return;
    this.#noted.add(instance);
    const { self: node, resources } = this.#around;
    const [unit] = resources.units.unitsIn(fullUnitOf(agent) ?? '');
    const message = heldStopText({ instance, node });
    const input = `MESSAGE=${message}\nOBJECT_SYSTEMD_UNIT=${unit}\nSYSLOG_IDENTIFIER=holdfast\nPRIORITY=4\n`;
    if (unit !== undefined) void runProgram(['logger', '--journald'], { input });
  }
}
