import { mayOverlap } from '../../model/fencing/takeover-needs.ts';
import type { ResourceId } from '../../model/ids.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { primitivesOf, resourceById } from '../../model/resources/resources.ts';
import type { StatusReport } from '../requests.ts';

/** Whether the asked node continues alone, and decides about this resource by itself. */
export function isRunAlone(status: StatusReport, resource: ResourceId): boolean {
  const config = resourceById(status, resource);
  if (status.interim === undefined || config === undefined) return false;
  if (status.pair !== undefined) return true;
  if (config.kind === 'clone') return false;
  return primitivesOf(config).every(({ id }) =>
    mayOverlap(settingsOf(status, id), status.facts.level),
  );
}
