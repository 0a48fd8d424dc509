import type { ClusterConfig, PrimitiveConfig } from '../config.ts';
import { resourceId } from '../ids.ts';
import { chainTo } from '../resources/resource-settings.ts';
import { allPrimitives, primitivesOf } from '../resources/resources.ts';

/** The primitives behind a name in a rule: that of a resource, a tag or a template. */
export function primitivesNamed(config: ClusterConfig, name: string): readonly PrimitiveConfig[] {
  const [resource] = chainTo(config.resources, resourceId(name));
  if (resource !== undefined) return primitivesOf(resource);
  const tag = Object.hasOwn(config.tags ?? {}, name) ? config.tags?.[name] : undefined;
  if (tag !== undefined) return tag.flatMap((member) => primitivesNamed(config, member));
  return allPrimitives(config).filter(({ template }) => template === name);
}
