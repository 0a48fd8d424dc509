/* Only entries below `RELEASE_LEVEL` reach this code. It must give the same state as the releases of those levels. */

import { sortedBy } from '../../../base/order.ts';
import { isExclusive, primitiveOf } from '../../../model/ids.ts';
import { isFoundPromoted, isLeftAlone } from '../../../model/lease/outside.ts';
import { RELEASE_LEVEL, REPLACED_LEVEL } from '../../../model/levels.ts';
import { promotedMaxOf } from '../../../model/resources/resources.ts';
import { influencesOf, reachedFrom, stopOrderOf } from '../../../model/runs/neighbours.ts';
import { type InstanceStatus, type Interrupted, type Order, works } from '../../../model/status.ts';
import { keyOf } from '../instance-key.ts';
import type { State } from '../state.ts';

/**
 * In maintenance, or if a resource is unmanaged, the cluster starts nothing. But the end of a lease has stopped
 * resources there without a request: so these are started again on the same node, and nothing else.
 */
export function noteInterrupted(state: State, status: InstanceStatus): void {
  const { instance, node, assignment, role } = status;
  if (status.blocked !== undefined || role === 'stopped' || assignment === undefined) return;
  if (status.hasSuccessor) return;
  const isInGate =
    state.level >= REPLACED_LEVEL && state.runs.last(keyOf(status))?.custody === 'gate';
  if (!isExclusive(instance) && role !== 'promoted' && !isInGate) return;
  if (state.disarmed !== undefined || !isLeftAlone(state.config, instance, node)) return;
  // A primary that is interrupted again during its restoration is still to be promoted.
  const known = state.interrupted.find((item) => keyOf(item) === keyOf(status));
  if (known?.isPromoted && role !== 'promoted') return;
  const others = state.interrupted.filter((item) => item.instance !== instance);
  const item: Interrupted = { instance, node, assignment, isPromoted: role === 'promoted' };
  // Sorted by the order of their starts, so that each finds what it needs. A replica may need the address of its primary.
  state.interrupted = sortedBy(
    [...others, item],
    (it) => `${Number(isReplica(state, it))}${String(it.assignment).padStart(16, '0')}`,
  );
}

export function isReplica({ config }: State, { instance, isPromoted }: Interrupted): boolean {
  return !isPromoted && !isExclusive(instance) && promotedMaxOf(config, primitiveOf(instance)) > 0;
}

/** An order was answered: the instance runs again as before, or one attempt was made. */
export function noteRestored(state: State, { instance, action }: Order, hasFailed: boolean): void {
  const item = state.interrupted.find((other) => other.instance === instance);
  if (item === undefined || action === 'probe' || state.level >= RELEASE_LEVEL) return;
  const isOver = action === 'promote' || (action === 'start' && !item.isPromoted);
  if (!isOver && !hasFailed) return;
  state.interrupted = state.interrupted.filter((other) => other !== item);
  if (!hasFailed || state.level < REPLACED_LEVEL || state.config === undefined) return;
  // A database must not start on the empty directory of a mount that has failed.
  const needing = reachedFrom([primitiveOf(instance)], stopOrderOf(state.config).dependents);
  state.interrupted = state.interrupted.filter(
    (it) => it.node !== item.node || !needing.has(primitiveOf(it.instance)),
  );
}

/** Drops instances that the cluster may start again by itself. */
export function pruneInterrupted(state: State): void {
  if (state.interrupted.length === 0) return;
  state.interrupted = state.interrupted.filter(({ instance, node }) =>
    isLeftAlone(state.config, instance, node),
  );
}

/** The data of an interrupted instance may be outdated once another node has served, so it must not return when that one stops. */
export function forgetReplaced(state: State): void {
  if (state.level < REPLACED_LEVEL || state.interrupted.length === 0) return;
  state.interrupted = state.interrupted.filter(
    (item) => !isReplaced(state, item) && !isLeftBehind(state, item),
  );
}

/** Whether a person has started a member of its group, or something that it depends on, on another node. */
function isLeftBehind(
  { config, instances, outside = [] }: State,
  { instance, node }: Interrupted,
): boolean {
  const moved = outside
    .flatMap((key) => instances.get(key) ?? [])
    .filter((it) => it.node !== node && isExclusive(it.instance) && works(it))
    .map((it) => primitiveOf(it.instance));
  if (config === undefined || !isExclusive(instance)) return false;
  return reachedFrom(moved, influencesOf(config).dependents).has(primitiveOf(instance));
}

function isReplaced({ config, instances, members }: State, item: Interrupted): boolean {
  const { instance, isPromoted } = item;
  const nodes = members.list.filter((it) => it.presence === 'joined').map((it) => it.node);
  if (!isPromoted)
    return nodes.flatMap((node) => instances.get(keyOf({ instance, node })) ?? []).some(works);
  // A copy must first lose the role that it may still have.
  const own = instances.get(keyOf(item));
  if (own?.role !== 'started' || !works(own)) return false;
  const id = primitiveOf(instance);
  const copies = nodes
    .flatMap((node) => instances.on(node))
    .filter((it) => primitiveOf(it.instance) === id);
  const promoted = copies.filter((it) => it.role === 'promoted' || isFoundPromoted(it.failed));
  return promoted.length >= promotedMaxOf(config, id);
}
