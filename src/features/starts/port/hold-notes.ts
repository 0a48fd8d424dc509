import type { PortAround } from '../../../daemon/port.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { heldStopText } from '../../../model/resources/by-hand.ts';
import { runProgram } from '../../../runtime/run-program.ts';

/** Explains a stop by hand in the unit's own journal, for a colleague who does not know of the cluster. */
export class HoldNotes {
  readonly #around: PortAround;
  readonly #noted = new Set<InstanceId>();

  constructor(around: PortAround) {
    this.#around = around;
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
