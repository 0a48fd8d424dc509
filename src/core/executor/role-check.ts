import type { OperationResult } from '../../model/operation.ts';
import type { OwnedInstance } from './executor-io.ts';

/** OCF exit codes of a working instance. The second of each means degraded: it is reported, without a recovery. */
const STARTED: readonly number[] = [0, 190];
const PROMOTED: readonly number[] = [8, 191];

/** Whether a monitor found the instance in the expected role. */
export function isHealthy(role: OwnedInstance['role'], result: OperationResult): boolean {
  const codes = role === 'promoted' ? PROMOTED : STARTED;
  return result.status === 'done' && codes.includes(result.exitCode);
}

/** Whether a monitor found the instance active, in any role. */
export function isActive({ status, exitCode }: OperationResult): boolean {
  return status === 'done' && [...STARTED, ...PROMOTED].includes(exitCode);
}

/** The reason if a successful monitor found the instance degraded. */
export function complaintOf({ exitCode, reason }: OperationResult): string | undefined {
  const isDegraded = exitCode === STARTED[1] || exitCode === PROMOTED[1];
  return isDegraded ? reason : undefined;
}

/** The reason of the failure when a monitor did not find the instance in the expected role. */
export function checkReason(
  role: OwnedInstance['role'],
  { exitCode, reason }: OperationResult,
): string {
  if (role === 'promoted' && STARTED.includes(exitCode)) return 'it is promoted no more';
  if (role === 'started' && PROMOTED.includes(exitCode)) return 'it is promoted, and should not be';
  return reason;
}

/** Whether the log has just learned of a stop or start by hand. The person may have undone it while the report was on its way. */
export function wasChangedByHand(
  before: OwnedInstance | undefined,
  after: OwnedInstance | undefined,
): boolean {
  if (before === undefined || before.assignment !== after?.assignment) return false;
  return before.isStoppedByHand !== after.isStoppedByHand || (before.failed && !after.failed);
}
