import { isExclusive, type NodeId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import {
  isInMaintenance,
  isLeftAlone,
  isUnwatched,
  type Seeking,
} from '../../../model/lease/outside.ts';
import { DISARM_LEVEL } from '../../../model/levels.ts';
import type { Operation } from '../../../model/operation.ts';
import { isOutside } from '../../../model/runs/run-record.ts';
import type { ClusterState } from '../../store/cluster-state.ts';

/** How an operation on this node treats what the cluster has not started; undefined: it knows nothing of that. */
export function seekingOf(
  state: ClusterState,
  self: NodeId,
  operation: Operation,
): Seeking | undefined {
  const { config, level, disarmed } = state;
  if (config === undefined || level < DISARM_LEVEL || !seeks(state, self, operation)) {
    return undefined;
  }
  const status = state.instance(operation.instance, self);
  const isKnown = status !== undefined || state.isReleased(operation.instance);
  const isMonitor = (operation.meta.interval ?? '0') !== '0';
  const isObserved = isKnown && !isMonitor && isLeftAlone(config, operation.instance, self);
  return {
    isDisarmed: disarmed !== undefined || wasOutside(state, self, operation),
    isReadOnly: disarmed === undefined ? isObserved : disarmed.phase === 'on',
    keepsUnit: keepsUnit(state, self, operation),
    links: state.member(self)?.addresses.map(({ host }) => host) ?? [],
  };
}

/** M4. */
function keepsUnit(state: ClusterState, self: NodeId, { instance }: Operation): boolean {
  if (!state.isReleased(instance) || state.instance(instance, self)?.outside?.isWanted)
    return false;
  return !state.runs.some((run) => run.instance === instance && run.node !== self);
}

function wasOutside(state: ClusterState, self: NodeId, { instance }: Operation): boolean {
  return !!state.instance(instance, self)?.outside || isOutside(state.lastRun(instance, self));
}

function seeks(state: ClusterState, self: NodeId, operation: Operation): boolean {
  const { instance, action, meta, agent } = operation;
  const status = state.instance(instance, self);
  if (['adopt', 'stop', 'kill'].includes(action)) return wasOutside(state, self, operation);
  if (action === 'monitor' && status?.outside?.run !== undefined) return true;
  if (action !== 'monitor' || meta.interval !== '0') return false;
  if (status?.assignment !== undefined && !status.outside && !isUnwatched(status)) return false;
  if (!kindOf(agent).setsAddresses || !isExclusive(instance)) return true;
  if (state.config !== undefined && isInMaintenance(state.config, instance, self)) return true;
  if (state.lastRun(instance, self)?.custody === 'released') return true;
  const isInterrupted = state.facts().interrupted?.some((it) => it.instance === instance);
  if (
    isInterrupted ||
    status?.outside ||
    status?.lookAgain ||
    state.strandedFor(self).includes(instance)
  )
    return true;
  // Beside an owner, an address that the host has set itself is not the cluster's to remove.
  return !state
    .members()
    .some(({ node }) => node !== self && state.instance(instance, node)?.assignment !== undefined);
}
