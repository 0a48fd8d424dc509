import { clusterSettings } from '../settings/cluster.ts';
import { fencingSettings } from '../settings/fencing.ts';
import { byKey, type Setting } from '../settings/setting.ts';
import { serviceKeys } from './feature-config.ts';

/**
 * All options by their paths: `detect.min`, `takeover`, … and those of fencing and of services of the cluster as a whole:
 * `fencing.attempts`, `coordination.port`, `discovery.domain`.
 */
export const optionsByPath: ReadonlyMap<string, Setting> = new Map([
  ...byKey(clusterSettings),
  ...byKey(fencingSettings, 'fencing.'),
  ...serviceKeys.flatMap(({ key, settings }) => [...byKey(settings, `${key}.`)]),
]);

/** Where an option stands in the file. */
export function optionPlace(path: string): readonly string[] {
  const keys = path.split('.');
  const isOwnKey = ['fencing', ...serviceKeys.map(({ key }) => key)].some((key) =>
    path.startsWith(`${key}.`),
  );
  return isOwnKey ? keys : ['options', ...keys];
}
