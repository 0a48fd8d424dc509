import type { ClusterConfig } from '../model/config.ts';
import { featureConfigs } from '../model/config-file/feature-config.ts';
import type { LateProblem } from '../model/config-file/problem-at.ts';

/** Reports the time zones of a configuration that this host does not know. */
export function zoneProblems(config: ClusterConfig): readonly LateProblem[] {
  const named = featureConfigs.flatMap((feature) => feature.timeZones?.(config) ?? []);
  const zones = new Set(named.map(({ timeZone }) => timeZone));
  const unknown = new Set([...zones].filter((zone) => !isTimeZone(zone)));
  return named
    .filter(({ timeZone }) => unknown.has(timeZone))
    .map(({ path, timeZone }) => ({
      path,
      message: `there is no time zone '${timeZone}'`,
      hint: 'such as Europe/Berlin',
    }));
}

/** Whether this host knows the time zone. */
export function isTimeZone(name: string): boolean {
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}
