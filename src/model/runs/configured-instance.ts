import type { ClusterConfig } from '../config.ts';
import { type InstanceId, isExclusive, primitiveOf, type ResourceId } from '../ids.ts';
import { primitiveById, primitivesOf } from '../resources/resources.ts';
import { isWarm, serversOf } from '../resources/warm-standby.ts';

/** The primitives with copies. Computed once for each configuration, which never changes. */
const copied = new WeakMap<ClusterConfig, ReadonlySet<ResourceId>>();

/** False if the resource of an instance was removed, has become a clone, or is none any more. */
export function isConfigured(config: ClusterConfig | undefined, instance: InstanceId): boolean {
  const id = primitiveOf(instance);
  if (config === undefined || primitiveById(config, id) === undefined) return false;
  const known = copied.get(config) ?? copiedIn(config);
  copied.set(config, known);
  return known.has(id) !== isExclusive(instance);
}

function copiedIn({ resources }: ClusterConfig): ReadonlySet<ResourceId> {
  const primitives = resources.flatMap((resource) => {
    if (isWarm(resource)) return serversOf(resource);
    return resource.kind === 'clone' ? primitivesOf(resource) : [];
  });
  return new Set(primitives.map(({ id }) => id));
}
