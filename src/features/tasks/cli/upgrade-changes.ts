import type { UpgradeChange } from '../../../cli/feature-commands.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { listText } from '../../../model/reason-text.ts';
import { fieldsOf, parseSchedule } from '../model/task-schedule.ts';
import { type TaskConfig, unitOfTask } from '../model.ts';

const fix = 'if that is not intended: holdfast config edit';

/** The tasks that are due on other days, or run differently, since schedules and commands are treated as cron treats them. */
export function taskChanges({ tasks = [] }: ClusterConfig): readonly UpgradeChange[] {
  return tasks.flatMap((task) => [...dayChanges(task), ...commandChanges(task)]);
}

function dayChanges({ id, schedule }: TaskConfig): readonly UpgradeChange[] {
  const former = schedule === undefined ? undefined : withFormerDays(schedule);
  if (former === undefined) return [];
  const text = `task ${id} is due on fewer days: with "${schedule}" day and weekday must both match. Before, one was enough; "${former}" gives those days`;
  return [{ concerns: 'task-days', subject: id, text, fix }];
}

/** A schedule that has the days which this one had below `CRON_LEVEL`; undefined: they are the same. */
export function withFormerDays(schedule: string): string | undefined {
  const parsed = parseSchedule(schedule);
  if (typeof parsed === 'string' || parsed.kind !== 'calendar') return undefined;
  const [minute, hour, day = '', month, weekday = ''] = parsed.pattern.split(/\s+/);
  const wasBoth = [day, weekday].some((field) => field.split(',')[0] === '*');
  const isBoth = [day, weekday].some((field) => field.startsWith('*'));
  const [, , days = [], , weekdays = []] = fieldsOf(parsed.pattern);
  const isDaily = new Set(days).size === 31 && new Set(weekdays.map((it) => it % 7)).size === 7;
  if (wasBoth || !isBoth || isDaily) return undefined;
  return [minute, hour, day.replace(/^\*/, '1-31'), month, weekday.replace(/^\*/, '0-7')].join(' ');
}

function commandChanges(task: TaskConfig): readonly UpgradeChange[] {
  if (unitOfTask(task) !== undefined) return [];
  const { id, user, environment } = task;
  const changes = [
    ...((environment.SHELL ?? '/bin/sh') === '/bin/sh'
      ? []
      : [`runs in ${environment.SHELL} instead of /bin/sh`]),
    ...(user === undefined || user === 'root' || environment.HOME !== undefined
      ? []
      : [`has the HOME of ${user} instead of that of root`]),
  ];
  if (changes.length === 0) return [];
  const text = `task ${id} ${listText(changes)}`;
  return [{ concerns: 'task-commands', subject: id, isImmediate: true, text, fix }];
}
