/** Failures belong to a definition: those of a removed or corrected resource must not delay its next start. */

import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import { OUTDATED_LEVEL } from '../../model/levels.ts';
import { isLasting } from '../../model/resources/on-fail.ts';
import type { Failure } from '../../model/status.ts';
import { changeOf, definitionOn } from './definition-on.ts';
import type { State } from './state.ts';

/** Drops the failures whose definition has changed since `former`, the state with the former configuration and updates. */
export function forgetOutdatedFailures(state: State, former: State): void {
  state.failures = state.failures.filter((failure) => {
    if (state.level < OUTDATED_LEVEL) return true;
    const failed = definitionOn(former, failure.instance, failure.node);
    // Below that level, the failures of a removed resource have stayed.
    return failed !== undefined && !isOutdated(state, failure, failed);
  });
}

/** A failed stop, and a failure that has an effect until a cleanup (`on-fail`), end only with the resource. */
export function outlastsChanges(config: ClusterConfig, failure: Failure): boolean {
  return failure.action === 'stop' || failure.fences === true || isLasting(config, failure);
}

/** Whether a failure says nothing about the present definition. `failed`: the one that has failed, if it is known. */
export function isOutdated(
  state: State,
  failure: Failure,
  failed: PrimitiveConfig | undefined,
): boolean {
  const { config, level } = state;
  const { instance, node, action } = failure;
  if (config === undefined || level < OUTDATED_LEVEL) return false;
  const present = definitionOn(state, instance, node);
  if (present === undefined) return true;
  if (failed === undefined || outlastsChanges(config, failure)) return false;
  const hasMoreTime =
    action === 'start' && present.operations.startTimeoutMs > failed.operations.startTimeoutMs;
  return hasMoreTime || changeOf(failed, present) !== 'none';
}
