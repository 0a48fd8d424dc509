import type { NodeContext } from '../../../core/node/context.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { type InstanceId, instanceId, type NodeId } from '../../../model/ids.ts';
import { isLeftAlone } from '../../../model/lease/outside.ts';
import { isOutside } from '../../../model/runs/run-record.ts';
import {
  assignedAddresses,
  isAssigned,
  targetOf,
  testingNodes,
} from '../model/assigned-addresses.ts';
import type { Target } from '../model/protocol.ts';
import type { Duty } from './assigner.ts';

interface OwnDuty {
  readonly target: Target;
  readonly duty: Duty;
}

/** What this node has to do for each address that a provider assigns. */
export function ownDuties(
  state: ClusterState,
  { self }: Pick<NodeContext, 'self'>,
): readonly OwnDuty[] {
  const { config } = state;
  if (config === undefined) return [];
  const all = assignedAddresses(config);
  const addresses = all.length;
  const members = state.members().map(({ node }) => node);
  const own = [...state.orders()].filter(({ node }) => node === self);
  return all.flatMap((primitive): readonly OwnDuty[] => {
    const instance = instanceId(primitive.id);
    const order = own.find((it) => it.instance === instance);
    const owned = order?.action === 'start' ? order.id : state.instance(instance, self)?.assignment;
    const assignment = owned ?? releasedUnder(state, instance, self);
    // The address that is set is that of its start, until the restart after a change.
    const started = state.definition(instance, self) ?? primitive;
    if (assignment !== undefined && order?.action !== 'stop' && isAssigned(started)) {
      const isWatched = owned === undefined || isLeftAlone(state.actingConfig, instance, self);
      const kind = isWatched ? 'watch' : 'assign';
      return [{ target: targetOf(started, config, self), duty: { kind, assignment, addresses } }];
    }
    if (!testingNodes(config, primitive.id, members).includes(self)) return [];
    const duty: Duty = { kind: 'standby', assignment: 0, addresses };
    return [{ target: targetOf(primitive, config, self), duty }];
  });
}

/** The last assignment of an address that a node still has, although the cluster has released it. */
export function releasedUnder(
  { runs }: ClusterState,
  instance: InstanceId,
  node: NodeId,
): number | undefined {
  return runs.find((it) => isOutside(it) && it.instance === instance && it.node === node)
    ?.assignment;
}
