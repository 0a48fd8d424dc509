import { coordinationSettings } from '../../features/coordination/config/settings.ts';
import { discoverySettings } from '../../features/services/config/discovery-settings.ts';
import { clusterSettings } from '../settings/cluster.ts';
import { fencingSettings } from '../settings/fencing.ts';
import { byKey, type Setting } from '../settings/setting.ts';

/**
 * All options by their paths: `detect.min`, `takeover`, … and those of fencing and of services of the cluster as a whole:
 * `fencing.attempts`, `coordination.port`, `discovery.domain`.
 */
export const optionsByPath: ReadonlyMap<string, Setting> = new Map([
  ...byKey(clusterSettings),
  ...byKey(fencingSettings, 'fencing.'),
  ...byKey(coordinationSettings, 'coordination.'),
  ...byKey(discoverySettings, 'discovery.'),
]);

/** Where an option stands in the file. */
export function optionPlace(path: string): readonly string[] {
  return /^(?:fencing|coordination|discovery)\./.test(path)
    ? path.split('.')
    : ['options', ...path.split('.')];
}
