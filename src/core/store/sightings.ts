/* The results of probes of instances that their nodes do not own. */

import type { Command } from '../../model/command.ts';
import { type NodeId, primitiveOf } from '../../model/ids.ts';
import { isNews, type Sighting } from '../../model/lease/outside.ts';
import { RELEASE_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { type Failure, type InstanceStatus, isAlive, NOT_RUNNING } from '../../model/status.ts';
import { record } from './event-log.ts';
import { instanceKey } from './instance-key.ts';
import { hasOrder, putStatus, stoppedStatus } from './outside.ts';
import { mayRevive, revive } from './revivals.ts';
import { hasFormerDefinition, keepsRuns } from './runs/run-notes.ts';
import type { State } from './state.ts';

/** Records what a probe has found. `order`: 0 if the node has probed without one. */
export function setSighting(
  state: State,
  node: NodeId,
  { instance, role, failedWith: exitCode, obstacle, reloadable, isStoppedByHand }: Sighting,
  { order, atMs }: { readonly order: number; readonly atMs: number },
): void {
  const key = instanceKey(instance, node);
  const before = state.instances.get(key);
  const isFormer = keepsRuns(state) && hasFormerDefinition(state, { instance, node });
  // Only what the cluster has started is known to run with an older definition.
  if (before?.outside === undefined || keepsRuns(state)) state.runs.dropUnused(key);
  const outcome = exitCode === NOT_RUNNING ? 'stopped' : role;
  const isSameRole = before?.role === outcome && isAlive(before);
  const status = stoppedStatus(instance, node, isSameRole ? before.sinceMs : atMs);
  const failed: Failure | undefined =
    exitCode === undefined
      ? undefined
      : { instance, node, action: 'monitor', exitCode, reason: obstacle ?? '', atMs };
  const outside = {
    ...(obstacle !== undefined && { obstacle }),
    ...(isStoppedByHand && { isStoppedByHand }),
  };
  const hold = {
    reason: 'it was stopped by hand',
    sinceMs: atMs,
    ...before?.degraded,
    isStoppedByHand,
  };
  const running = {
    ...status,
    role,
    failed,
    outside,
    ...(isStoppedByHand && { degraded: hold }),
    ...(reloadable && { reloadable }),
  };
  putStatus(state, withMarksOf(state, before, role === 'stopped' ? status : running, order));
  // The present definition has not been probed.
  if (isFormer && role === 'stopped') state.instances.delete(key);
  if (isSameRole && before.outside?.isStoppedByHand && !isStoppedByHand)
    record(state, atMs, { kind: 'started-by-hand', instance, node });
  if (isSameRole || isStoppedByHand) return;
  const probe = { order, action: 'probe', instance, node, durationMs: 0 } as const;
  record(state, atMs, { kind: 'done', ...probe, outcome });
}

/** What a sighting does not change. A service that a person has stopped returns to the same node, where its files were changed. */
function withMarksOf(
  state: State,
  before: InstanceStatus | undefined,
  next: InstanceStatus,
  order: number,
): InstanceStatus {
  if (state.level < RELEASE_LEVEL || before === undefined) return next;
  const { lookAgain, unfit, keepsLease, outside: { run, isPending } = {} } = before;
  // Only an ordered probe is known to have begun after the request for it.
  const status = { ...next, ...(order === 0 && lookAgain && { lookAgain }) };
  if (next.role === 'stopped') {
    const reason = { rule: 'resource-maintenance', resource: primitiveOf(next.instance) } as const;
    const lastStop =
      before.role === 'stopped' ? before.lastStop : { order: state.nextOrder++, reason };
    return { ...status, ...(lastStop && { lastStop }) };
  }
  const outside = {
    ...next.outside,
    ...(run !== undefined && { run }),
    ...(isPending && { isPending }),
  };
  return { ...status, outside, ...(unfit && { unfit }), ...(keepsLease && { keepsLease }) };
}

export function noteSighting(
  state: State,
  node: NodeId,
  sighting: Sighting,
  atMs: number,
): boolean {
  const { instance } = sighting;
  const isOrdered = hasOrder(state, instance, node);
  if (isOrdered || !isNews(state.instances.get(instanceKey(instance, node)), sighting))
    return false;
  setSighting(state, node, sighting, { order: 0, atMs });
  return true;
}

export function seen(
  state: State,
  { node, incarnation, sighting, atMs }: Extract<Command, { kind: 'seen' }>,
): Outcome {
  const member = state.members.get(node);
  if (member?.presence !== 'joined' || member.incarnation !== incarnation) return unchanged;
  const { instance, role, failedWith } = sighting;
  if (role === 'started' && failedWith === undefined && mayRevive(state, instance, node)) {
    revive(state, instance, node, atMs);
    return applied;
  }
  return noteSighting(state, node, sighting, atMs) ? applied : unchanged;
}
