import type { ClusterConfig } from '../../model/config.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { fullUnitOf } from '../../model/kinds/kinds.ts';
import { allPrimitives, primitivesOf, resourceById } from '../../model/resources/resources.ts';

/** The unit of the node itself: heart, agent, and the resource agents that it runs. */
export const ownUnit = 'holdfast.service';

/** Which entries of a host's journal speak of the cluster, or of one of its resources. */
export interface JournalScope {
  /** Units of systemd that the cluster runs. */
  readonly units: readonly string[];
  /** Under which the output of processes is kept. */
  readonly identifiers: readonly string[];
  /** Lines of the node itself count only with one of these names; undefined: all of them count. */
  readonly names: readonly string[] | undefined;
}

/** `instances`: all that are known, on any node. */
export function journalScope(
  config: ClusterConfig | undefined,
  instances: readonly InstanceId[],
  resource: ResourceId | undefined,
): JournalScope {
  const found =
    config === undefined || resource === undefined ? undefined : resourceById(config, resource);
  const all = config === undefined ? [] : allPrimitives(config);
  const primitives = found === undefined ? all : primitivesOf(found);
  const ids = new Set(primitives.map(({ id }) => id));
  const own = [...new Set(instances)].filter((instance) => ids.has(primitiveOf(instance)));
  return {
    units: primitives.flatMap(({ agent }) => fullUnitOf(agent) ?? []),
    identifiers: [...new Set([...ids, ...own])].map((name) => `holdfast/${name}`),
    names: resource === undefined ? undefined : [resource, ...ids],
  };
}
