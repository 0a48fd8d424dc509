import type { ResourceId } from '../../../model/ids.ts';

export function setHealth(resource: ResourceId, health: string): string {
  return `holdfast resource set ${resource} health=${/^[\w.:/]+$/.test(health) ? health : `'${health}'`}`;
}
