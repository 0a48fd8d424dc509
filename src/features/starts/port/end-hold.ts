import { apiError } from '../../../api/api-error.ts';
import type { ApiResponse } from '../../../api/requests.ts';
import type { PortAround } from '../../../daemon/port.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { runProgram } from '../../../runtime/run-program.ts';

/** A start that takes longer continues in systemd, and the status shows its result. */
const START_MS = 3000;

/** Starts a unit that was stopped by hand, as its administrator would: nothing else restarts, and a failure keeps the hold. */
export async function endHold(
  resource: ResourceId,
  { self, state, resources }: PortAround,
): Promise<ApiResponse> {
  const [unit, ...servers] = resources.units.heldUnitsOf(resource);
  if (unit !== undefined) {
    const { exitCode, stderr } = await runProgram(['systemctl', 'start', '--', unit, ...servers], {
      timeoutMs: START_MS,
    });
    if (exitCode) {
      const text = `${resource} did not start on ${self}: ${stderr.trim().split('\n')[0]}`;
      const verb = stderr.includes('is masked') ? 'unmask' : 'status';
      return apiError('conflict', text, `on ${self}: systemctl ${verb} ${unit}`);
    }
  }
  return { kind: 'done', changed: unit !== undefined, index: state().index, plan: undefined };
}
