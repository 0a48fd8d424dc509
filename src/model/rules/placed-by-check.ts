import type { ClusterConfig, PrimitiveConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { primitiveById } from '../resources/resources.ts';
import { attributeOfCheck } from './check-attribute.ts';
import { attributeTests } from './condition-outcomes.ts';
import { primitivesNamed } from './primitives-named.ts';

/** The primitives whose rules read the result of a check. Such a check often stands for a server that the cluster does not run. */
export function placedByCheck(
  config: ClusterConfig,
  check: ResourceId,
): readonly PrimitiveConfig[] {
  const primitive = primitiveById(config, check);
  const attribute = primitive && attributeOfCheck(primitive);
  if (attribute === undefined) return [];
  return config.rules
    .filter((rule) => rule.kind === 'condition' || rule.kind === 'only')
    .filter(({ when }) => when && attributeTests(when).some(({ name }) => name === attribute))
    .flatMap(({ resource }) => primitivesNamed(config, resource));
}
