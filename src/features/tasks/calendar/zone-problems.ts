import type { ClusterConfig } from '../../../model/config.ts';
import type { LateProblem } from '../../../model/config-file/problem-at.ts';
import { isTimeZone } from './due-times.ts';

/** Time zones of tasks that this host does not know. */
export function zoneProblems({ tasks = [] }: ClusterConfig): readonly LateProblem[] {
  const zones = new Map(tasks.map(({ timeZone }) => [timeZone, isTimeZone(timeZone)]));
  return tasks.flatMap(({ id, timeZone }) => {
    if (zones.get(timeZone) === true) return [];
    const message = `there is no time zone '${timeZone}'`;
    return [{ path: ['tasks', id, 'time-zone'], message, hint: 'such as Europe/Berlin' }];
  });
}
