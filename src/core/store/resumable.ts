/**
 * H7: a lost node may have only paused its resources. Those that no other node has been given continue when it joins again
 * (docs/dev/model/pause.md). The mark `isResumable` is set at the loss, and nothing sets it again once it has been dropped.
 */

import { isSameData } from '../../base/same-data.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { isExclusive, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { hazardsOf } from '../../model/lease/hazards.ts';
import { isOnlyPaused } from '../../model/lease/lease-lost.ts';
import { REPLACED_LEVEL } from '../../model/levels.ts';
import { influencesOf, reachedFrom } from '../../model/runs/neighbours.ts';
import { usersOf } from '../../model/runs/ticket-users.ts';
import {
  beginnings,
  type InstanceStatus,
  isIntact,
  type MemberStatus,
} from '../../model/status.ts';
import { keyOf } from './instance-key.ts';
import type { State } from './state.ts';

/** Call it when a member is lost. */
export function markResumable(state: State, { node, keeps, evicted }: MemberStatus): void {
  const { config, level, instances, runs } = state;
  if (config === undefined || evicted !== undefined || state.disarmed !== undefined) return;
  const orders = [...state.orders.values()].filter((order) => order.node === node);
  // R11: such an operation may be late, and must find its gate shut.
  if (orders.some(({ action }) => beginnings.includes(action))) return;
  const busy = new Set(orders.map(keyOf));
  // The log of this site does not show what another one has run.
  const ofTickets = config.rules.flatMap((rule) =>
    rule.kind === 'ticket' ? [...usersOf(config, rule.ticket).keys()] : [],
  );
  // Another node may get the role of a primary, and what depends on it could not leave a node in maintenance.
  const isHeld = level >= REPLACED_LEVEL && config.nodes[node]?.maintenance === true;
  const primaries = instances
    .on(node)
    .flatMap(({ instance, role }) => (isHeld && role === 'promoted' ? primitiveOf(instance) : []));
  const excluded = reachedFrom(
    [...ofTickets, ...primaries, ...(keeps ?? [])],
    influencesOf(config).dependents,
  );
  for (const status of instances.on(node)) {
    const key = keyOf(status);
    const id = primitiveOf(status.instance);
    const run = runs.get(key);
    const isInGate = run?.custody === (status.outside ? 'released' : 'gate');
    const isPlain = isInGate && !run.former && !run.successors && !busy.has(key);
    const isMoving = (status.migratedTo ?? status.arrivingFrom ?? status.isGivenUp) !== undefined;
    if (!isPlain || isMoving || !mayBePaused(status) || !isExclusive(status.instance)) continue;
    if (excluded.has(id) || runs.concerning(id).length > 1) continue;
    if (!isOnlyPaused(config, id, level, hazardsOf(state, status.instance))) continue;
    instances.set(key, { ...status, isResumable: true });
  }
}

/** A resource may run on a member from now on. That ends the marks of it, of its group, and of what depends on it. */
export function supersede(state: State, resource: ResourceId): void {
  const marked = state.instances.resumable;
  if (marked.length === 0 || state.config === undefined) return;
  const touched = reachedFrom([resource], influencesOf(state.config).dependents);
  unmark(
    state,
    marked.filter(({ instance }) => touched.has(primitiveOf(instance))),
  );
}

/** After a change of resources or rules, the same service may have another name, or a ticket. */
export function followResources(state: State, before: ClusterConfig | undefined): void {
  const marked = state.instances.resumable;
  const parts = (config: ClusterConfig | undefined): unknown => [config?.resources, config?.rules];
  if (marked.length > 0 && !isSameData(parts(before), parts(state.config))) unmark(state, marked);
}

/** The statuses that a node keeps if it joins with a paused gate. A node that was confirmed off may have been replaced by hand. */
export function resumedOn(
  state: State,
  { node, proof = 'lease' }: MemberStatus,
): readonly InstanceStatus[] {
  if (proof !== 'lease' || state.disarmed !== undefined) return [];
  return state.instances
    .on(node)
    .filter((status) => status.isResumable && mayBePaused(status) && state.runs.last(keyOf(status)))
    .map(({ isResumable: _, ...status }) => status);
}

/** A node that was cut off as a maintenance began has paused what it could no longer release. */
function mayBePaused(status: InstanceStatus): boolean {
  const { outside, assignment } = status;
  return isIntact(status) && (outside ? outside.isPending === true : assignment !== undefined);
}

function unmark({ instances }: State, marked: readonly InstanceStatus[]): void {
  for (const { isResumable: _, ...status } of marked) instances.set(keyOf(status), status);
}
