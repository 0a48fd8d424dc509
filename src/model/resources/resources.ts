import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';

/** The primitives of a resource, in their order. */
export function primitivesOf(resource: ResourceConfig): readonly PrimitiveConfig[] {
  switch (resource.kind) {
    case 'primitive':
      return [resource];
    case 'group':
      return resource.members;
    case 'clone':
      return primitivesOf(resource.of);
    case 'bundle':
      return resource.of === undefined ? [] : [resource.of];
  }
}

export function allPrimitives(
  config: Pick<ClusterConfig, 'resources'>,
): readonly PrimitiveConfig[] {
  return config.resources.flatMap(primitivesOf);
}

export function primitiveById(
  config: Pick<ClusterConfig, 'resources'> | undefined,
  id: ResourceId,
): PrimitiveConfig | undefined {
  return config === undefined ? undefined : primitivesByName(config).get(id);
}

/** Made once for each configuration, which never changes: large clusters ask for every instance in every plan. */
const named = new WeakMap<
  Pick<ClusterConfig, 'resources'>,
  ReadonlyMap<ResourceId, PrimitiveConfig>
>();

function primitivesByName(
  config: Pick<ClusterConfig, 'resources'>,
): ReadonlyMap<ResourceId, PrimitiveConfig> {
  const known = named.get(config);
  if (known !== undefined) return known;
  const found = new Map<ResourceId, PrimitiveConfig>();
  for (const primitive of allPrimitives(config)) {
    if (!found.has(primitive.id)) found.set(primitive.id, primitive);
  }
  named.set(config, found);
  return found;
}

/** The resource of that name: a top-level one, what a clone copies, or a member of a group. */
export function resourceById(
  config: Pick<ClusterConfig, 'resources'>,
  id: ResourceId,
): ResourceConfig | undefined {
  for (const resource of config.resources) {
    if (resource.id === id) return resource;
    if ((resource.kind === 'clone' || resource.kind === 'bundle') && resource.of?.id === id) {
      return resource.of;
    }
    const member = primitivesOf(resource).find((primitive) => primitive.id === id);
    if (member !== undefined) return member;
  }
  return undefined;
}

/** Whether a primitive is the resource itself, or a part of that group or clone. */
export function resourceContains(
  config: ClusterConfig,
  resource: ResourceId,
  primitive: ResourceId,
): boolean {
  const found = resourceById(config, resource);
  return found !== undefined && primitivesOf(found).some((member) => member.id === primitive);
}

/** How many copies of a primitive may be promoted at the same time; 0 if it is not promotable. */
export function promotedMaxOf(
  config: Pick<ClusterConfig, 'resources'> | undefined,
  primitive: ResourceId,
): number {
  const clone = config?.resources.find(
    (resource) =>
      resource.kind === 'clone' && primitivesOf(resource).some((item) => item.id === primitive),
  );
  return clone?.kind === 'clone' ? (clone.promotable?.max ?? 0) : 0;
}
