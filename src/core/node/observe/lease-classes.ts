import { beyondLeaseIn } from '../../../model/agents/beyond-lease.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { hazardsOf } from '../../../model/lease/hazards.ts';
import type { LeaseClass } from '../../../model/lease/lease-class.ts';
import { writtenLeaseLost } from '../../../model/lease/lease-lost.ts';
import { runNumberOf } from '../../../model/lease/released.ts';
import { HAZARD_LEVEL } from '../../../model/levels.ts';
import { isBound } from '../../../model/resources/clone-shape.ts';
import { resourceContains } from '../../../model/resources/resources.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import type { Work } from '../../executor/executor-io.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { workOf } from '../work/instance-work.ts';

/** The class of each running primitive of a resource. Of a clone, the promoted copy counts. */
export function leaseClasses(state: ClusterState, resource: ResourceId): readonly LeaseClass[] {
  const { config } = state;
  if (config === undefined || state.level < HAZARD_LEVEL) return [];
  const running = state
    .facts()
    .instances.filter((it) => runNumberOf(it) !== undefined)
    .filter(({ instance }) => resourceContains(config, resource, primitiveOf(instance)));
  return [...Map.groupBy(running, ({ instance }) => primitiveOf(instance))].flatMap(([id, all]) => {
    const main = all.find(({ role }) => role === 'promoted') ?? all[0];
    const work = main && workOf(state, main.instance, main.node);
    if (main === undefined || work === undefined) return [];
    const [kind, reason] = classOf(state, config, main, work);
    return { resource: id, kind, reason };
  });
}

function classOf(
  state: ClusterState,
  config: ClusterConfig,
  { instance, outside }: InstanceStatus,
  { primitive, shape, isKept, isOnlyDemoted, isOnlyPaused }: Work,
): readonly [LeaseClass['kind'], string] {
  const written = writtenLeaseLost(config, primitive.id);
  const setting = written && `on-lease-lost is ${written}`;
  const isAddress = kindOf(primitive.agent).setsAddresses === true;
  if (state.disarmed !== undefined) return ['keep', 'the cluster is disarmed'];
  if (outside?.run !== undefined) return ['keep', 'it is in maintenance'];
  if (written === 'keep') return ['keep', 'on-lease-lost is keep'];
  if (isKept || !(isAddress || isBound(instance, shape)))
    return ['keep', 'it may run on several nodes'];
  const beyond = beyondLeaseIn(state, primitive);
  if (beyond !== undefined) return ['unstoppable', beyond.why];
  if (setting) return [isOnlyDemoted ? 'demote' : isOnlyPaused ? 'pause' : 'stop', setting];
  const { stops } = hazardsOf(state, instance);
  if (stops !== undefined) return ['stop', stops];
  return isAddress
    ? ['pause', 'an address can be removed and set again']
    : ['pause', 'freezing its processes halts all of its work'];
}
