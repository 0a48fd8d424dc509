import type { ClusterConfig } from '../config.ts';
import { instanceId, primitiveOf, type ResourceId } from '../ids.ts';
import { kindOf } from '../kinds/kinds.ts';
import type { InstanceRole } from '../status.ts';
import { allPrimitives } from './resources.ts';

/** The primitives that run on any node, without checks, and the highest role of each. */
export type Services = ReadonlyMap<ResourceId, 'started' | 'promoted'>;

export function servicesIn(
  config: ClusterConfig,
  instances: readonly { readonly instance: string; readonly role: InstanceRole }[],
): Services {
  const running = Map.groupBy(
    instances.filter(({ role }) => role !== 'stopped'),
    ({ instance }) => primitiveOf(instanceId(instance)),
  );
  return new Map(
    allPrimitives(config)
      .filter(({ id, agent }) => running.has(id) && kindOf(agent).onlyChecks !== true)
      .map(({ id }) => {
        const isPromoted = running.get(id)?.some(({ role }) => role === 'promoted');
        return [id, isPromoted ? 'promoted' : 'started'];
      }),
  );
}

/** Those that run nowhere afterwards, or have no promoted copy any more. */
export function endedServices(before: Services, after: Services): readonly ResourceId[] {
  return [...before]
    .filter(([id, role]) => after.get(id) !== role && after.get(id) !== 'promoted')
    .map(([id]) => id);
}
