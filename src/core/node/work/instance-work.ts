// How this node runs an instance, and what the end of its lease does to it.

import { beyondLeaseIn } from '../../../model/agents/beyond-lease.ts';
import type { PrimitiveConfig } from '../../../model/config.ts';
import { endsWithLease, mayOverlap } from '../../../model/fencing/takeover-needs.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { hazardsOf } from '../../../model/lease/hazards.ts';
import { isKept, isOnlyDemoted, isOnlyPaused } from '../../../model/lease/lease-lost.ts';
import { WRITTEN_LEVEL } from '../../../model/levels.ts';
import { cloneShapeOf, isBound } from '../../../model/resources/clone-shape.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { isOutside } from '../../../model/runs/run-record.ts';
import type { InstanceRole } from '../../../model/status.ts';
import { unitLimitedActions } from '../../../model/written.ts';
import type { Work } from '../../executor/executor-io.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { Stopped } from '../members/gate-watch.ts';

/**
 * A running instance is stopped and monitored with the definition with which it
 * was started; only timing follows the present one.
 */
export function workOf(state: ClusterState, instance: InstanceId, self: NodeId): Work | undefined {
  const id = primitiveOf(instance);
  const present = state.present(instance, self);
  const started = state.definition(instance, self);
  const primitive: PrimitiveConfig | undefined =
    started === undefined || present === undefined
      ? (started ?? present)
      : { ...started, operations: present.operations };
  if (primitive === undefined || state.config === undefined) return undefined;
  const { former } = state.lastRun(instance, self) ?? {};
  const shape = former ? former.shape : cloneShapeOf(state.config, id, membersOf(state));
  const mayContinue = isKept(state.config, id) || isKeptInPair(state, id, self);
  // The heart holds the addresses of all copies of a clone.
  const isInGate = isBound(instance, shape) || kindOf(primitive.agent).setsAddresses === true;
  return {
    primitive,
    shape,
    isOnlyDemoted: isOnlyDemoted(state.config, primitive, shape),
    isOnlyPaused:
      isInGate &&
      !mayContinue &&
      isOnlyPaused(state.config, id, state.level, hazardsOf(state, instance)),
    isKept: mayContinue,
    unitLimited: state.level < WRITTEN_LEVEL ? [] : unitLimitedActions(state.config, primitive),
    stopWithinMs: state.instance(instance, self)?.failed?.stopWithinMs,
    endsWithLease:
      isBound(instance, shape) && !mayContinue && endsWithLease(state.config, primitive),
    mayOverlap: mayOverlap(settingsOf(state.config, id), state.level),
  };
}

/**
 * Whether a resource may run on a node that continues alone, because it may overlap. The log allows that as long as the
 * incarnation lasts.
 */
function isKeptInPair(state: ClusterState, id: ResourceId, self: NodeId): boolean {
  if (state.config === undefined || state.member(self)?.keeps?.includes(id) !== true) return false;
  return mayOverlap(settingsOf(state.config, id), state.level);
}

const names = new WeakMap<object, readonly NodeId[]>();

export function membersOf(state: ClusterState): readonly NodeId[] {
  const { addresses: mark } = state.memberMarks;
  const nodes = names.get(mark) ?? state.members().map(({ node }) => node);
  names.set(mark, nodes);
  return nodes;
}

/** The role of an instance of this node after the heart has ended that much. */
export function roleAfter(
  stopped: Stopped,
  instance: InstanceId,
  role: InstanceRole,
  { state, self }: Pick<NodeContext, 'state' | 'self'>,
): InstanceRole {
  if (stopped === 'nothing' || role === 'stopped') return role;
  if (isReleased(state, instance, self)) return role;
  if (stopped === 'everything') return 'stopped';
  const work = workOf(state, instance, self);
  if (work === undefined || !isBound(instance, work.shape)) return role;
  if (stopped === 'unpaused' && work.isOnlyPaused) return role;
  if (
    beyondLeaseIn(state, work.primitive) !== undefined ||
    (stopped !== 'incarnation' && work.isKept)
  )
    return role;
  return work.isOnlyDemoted ? 'started' : 'stopped';
}

function isReleased(state: ClusterState, instance: InstanceId, self: NodeId): boolean {
  const status = state.instance(instance, self);
  if (isOutside(state.lastRun(instance, self))) return true;
  return status?.outside !== undefined || (!!state.disarmed && status?.assignment === undefined);
}

/** Whether the end of the lease ends the instance, or its role. */
export function needsLease(
  instance: InstanceId,
  isPromoted: boolean,
  context: Pick<NodeContext, 'state' | 'self'>,
): boolean {
  const role = isPromoted ? 'promoted' : 'started';
  return roleAfter('gate', instance, role, context) !== role;
}

/** Whether the heart has frozen the instance at present, if it runs here. */
export function isPausedNow(instance: InstanceId, context: NodeContext): boolean {
  return context.isPaused && isPausable(instance, context);
}

export function isPausable(instance: InstanceId, context: NodeContext): boolean {
  if (!needsLease(instance, true, context)) return false;
  return workOf(context.state, instance, context.self)?.isOnlyPaused === true;
}
