import type { DefaultsConfig, ResourceConfig } from '../../config.ts';
import { partsOf } from '../../resources/resource-settings.ts';
import { isWarm } from '../../resources/warm-standby.ts';
import type { Place } from '../findings.ts';

const sections = {
  primitive: 'resources',
  group: 'groups',
  clone: 'clones',
  bundle: 'bundles',
} as const;

/** Checks that `independent` is only set for a group that runs once, or for its members. */
export function checkIndependent(
  resources: readonly ResourceConfig[],
  defaults: DefaultsConfig | undefined,
  root: Place,
): void {
  const hint = 'set it for a group or its members';
  if (defaults?.resources.some(({ meta }) => meta.independent !== undefined)) {
    root.in('defaults', 'resources').add('`independent` cannot be a default', hint);
  }
  const check = (resource: ResourceConfig, whole: ResourceConfig): void => {
    const place = root.in(sections[resource.kind], resource.id);
    if (resource.variants?.some(({ meta }) => meta?.independent !== undefined)) {
      place.in('variants').add('`independent` cannot depend on a condition', hint);
    }
    const hasCopies = whole.kind === 'clone' || whole.kind === 'bundle' || isWarm(whole);
    if (resource.meta.independent === true && hasCopies) {
      const message = `each copy of ${whole.id} runs with all its members, or not at all`;
      place.in('independent').add(message, 'remove `independent`');
    }
    for (const part of partsOf(resource)) check(part, whole);
  };
  for (const resource of resources) check(resource, resource);
}
