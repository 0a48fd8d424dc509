import type { ResourceConfig } from '../../model/config.ts';
import { partsOf } from '../../model/resources/resource-settings.ts';

export function namesOf(resources: readonly ResourceConfig[]): readonly string[] {
  return resources.flatMap((resource) => [resource.id, ...namesOf(partsOf(resource))]);
}
