import type { ClusterConfig, ResourceConfig } from '../config.ts';
import { featureModels } from '../feature-model.ts';
import type { ResourceId } from '../ids.ts';
import { partsOf } from './resource-settings.ts';

/** Made once for each configuration, which never changes. */
const known = new WeakMap<ClusterConfig, readonly ResourceId[]>();

/** The resources that a feature has made of another entry, such as the address of a database. Commands cannot change them. */
export function internalParts(config: ClusterConfig): readonly ResourceId[] {
  const isInternal = (id: ResourceId): boolean =>
    featureModels.some((feature) => feature.ownerOf?.(config, id) !== undefined);
  const parts = known.get(config) ?? config.resources.flatMap(namesIn).filter(isInternal);
  known.set(config, parts);
  return parts;
}

function namesIn(resource: ResourceConfig): readonly ResourceId[] {
  return [resource.id, ...partsOf(resource).flatMap(namesIn)];
}
