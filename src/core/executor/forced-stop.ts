import type { OperationResult } from '../../model/operation.ts';

/** The steps of a stop: the ordinary stop, then by force, then the agent's stop again, then a probe. */
export type StopStep = 'stop' | 'kill' | 'stop-again' | 'look';

/** What follows a step of a stop: another step, or the result of the order. */
export type AfterStop =
  | { readonly kind: 'step'; readonly step: StopStep }
  | { readonly kind: 'answer'; readonly result: OperationResult };

/**
 * Whether the instance no longer runs after a stop: it succeeded, the instance did not run before, or its program does
 * not exist.
 */
export function isStopped({ status, exitCode }: OperationResult): boolean {
  if (status === 'not-installed') return true;
  return status === 'done' && (exitCode === 0 || exitCode === 7);
}

/**
 * After a failed stop, the remaining processes of the instance are killed, and the agent's stop runs again, because it
 * may have to unmount, or to remove things that are not processes. If that fails too, a probe decides. The order fails,
 * with the first cause, only if the instance still runs after that. It fails immediately if a process has survived the kill.
 * @param first the result of the first operation
 * @param isUnbegun the agent could not even start it, because its tools are missing: then a probe that fails for the
 *   same reason counts as "not running"
 */
export function afterStop(
  step: StopStep,
  result: OperationResult,
  first: OperationResult | undefined,
  isUnbegun: boolean,
): AfterStop {
  switch (step) {
    case 'stop':
      return isStopped(result) ? { kind: 'answer', result } : { kind: 'step', step: 'kill' };
    case 'kill':
      return result.hasSurvivors
        ? { kind: 'answer', result }
        : { kind: 'step', step: 'stop-again' };
    case 'stop-again':
    case 'look': {
      const cause = first ?? result;
      const isDown = step === 'look' ? isKnownDown(result) : isStopped(result);
      if (step === 'look' && isUnbegun && lacksTools(result)) {
        return { kind: 'answer', result: { ...result, exitCode: 7 } };
      }
      if (isDown) return { kind: 'answer', result: { ...result, forced: cause.reason } };
      if (step === 'stop-again') return { kind: 'step', step: 'look' };
      return { kind: 'answer', result: cause };
    }
  }
}

function isKnownDown({ status, exitCode }: OperationResult): boolean {
  return status === 'done' && exitCode === 7;
}

/** OCF_ERR_INSTALLED: a program that the agent needs is missing. */
export function lacksTools({ status, exitCode }: OperationResult): boolean {
  return status === 'done' && exitCode === 5;
}
