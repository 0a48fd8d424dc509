import type { Command } from '../../model/command.ts';
import { primitiveOf } from '../../model/ids.ts';
import { runNumberOf } from '../../model/lease/released.ts';
import { FITNESS_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { fitResources, isSameFitness } from '../../model/resources/fitness.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { record } from './event-log.ts';
import { instanceKey } from './instance-key.ts';
import type { State } from './state.ts';

/** A copy does not meet its conditions, or meets them again. Reports about an older assignment are late. */
export function fitness(
  state: State,
  command: Extract<Command, { readonly kind: 'fitness' }>,
): Outcome {
  const { instance, node, incarnation, assignment, unfit, atMs: sinceMs } = command;
  const key = instanceKey(instance, node);
  const status = state.instances.get(key);
  if (
    state.members.get(node)?.incarnation !== incarnation ||
    !status ||
    runNumberOf(status) !== assignment
  ) {
    return unchanged;
  }
  if (isSameFitness(status.unfit, unfit)) return unchanged;
  const { unfit: before, ...rest } = status;
  const { index } = state;
  const after = unfit === undefined ? rest : { ...rest, unfit: { ...unfit, sinceMs, index } };
  state.instances.set(key, after);
  const isFirstCheck = before !== undefined && before.reason === undefined;
  if (unfit === undefined && isFirstCheck) return applied;
  record(state, sinceMs, { kind: 'fitness', instance, node, text: unfit?.reason });
  return applied;
}

/** A copy that has just started is not fit before its first check: a replica may lack hours. */
export function uncheckedCopy(state: State, status: InstanceStatus): InstanceStatus {
  const { level, config, index } = state;
  if (level < FITNESS_LEVEL || config === undefined || status.failed !== undefined) return status;
  if (!fitResources(config).has(primitiveOf(status.instance))) return status;
  return { ...status, unfit: { sinceMs: status.sinceMs, index } };
}
