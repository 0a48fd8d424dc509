import { INFINITY_SCORE, type Rule } from '../../model/config.ts';
import { readSettings, settingsBody, shapeOf } from '../../model/config-file/declared-settings.ts';
import type { FeatureConfig, NewerValue } from '../../model/config-file/feature-config.ts';
import { entriesOf, fieldOf, readFields } from '../../model/config-file/fields.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { type Plain, some } from '../../model/config-file/plain.ts';
import type { ResourceNames } from '../../model/config-file/read-resources.ts';
import { anything } from '../../model/config-file/shape-parts.ts';
import { readNamed } from '../../model/config-file/texts.ts';
import { resourceId } from '../../model/ids.ts';
import { CRON_LEVEL, TASK_PARTS_LEVEL } from '../../model/levels.ts';
import { ruleNames } from '../../model/rules/rule-names.ts';
import { complete, usualValues, type Written } from '../../model/settings/setting.ts';
import { doubtfulCommands } from './config/doubtful-commands.ts';
import { oversizedTasks } from './config/oversized-tasks.ts';
import { taskSettings } from './config/settings.ts';
import { unboundTasks } from './config/unbound-tasks.ts';
import { localTasksOf } from './model/local-run.ts';
import { hasLongStep, parseSchedule } from './model/task-schedule.ts';
import { HOME_DIRECTORY, type TaskConfig, unitOfTask } from './model.ts';

type Fields = Written<typeof taskSettings>;

const shape = { ...shapeOf(taskSettings), environment: anything };

/** More would take too much of the time of the leader. */
const TASKS_MAX = 10_000;

export const featureConfig: FeatureConfig = {
  rank: 5,
  keys: [
    {
      kind: 'named',
      key: 'tasks',
      level: 7,
      each: 'task',
      shape: shapeOf(taskSettings),
      required: ['run'],
    },
  ],
  read(file, around, root) {
    const tasks = readTasks(file.tasks, root);
    const { rules, taskRules } = splitRules(around.rules, around.names, root);
    checkLocalRules(tasks ?? [], around.rules, root);
    checkServices(tasks ?? [], around.names, root);
    return { rules, ...(tasks && { tasks }), ...(taskRules.length > 0 && { taskRules }) };
  },
  write: ({ tasks }) => some('tasks', tasksBody(tasks)),
  remark(config, findings) {
    const remarks = [...oversizedTasks(config), ...doubtfulCommands(config)];
    for (const { path, message, hint } of remarks) findings.add(path, message, hint);
  },
  hazards: unboundTasks,
  newerValues,
  timeZones: ({ tasks = [] }) =>
    tasks.map(({ id, timeZone }) => ({ path: ['tasks', id, 'time-zone'], timeZone })),
};

/** Reads `tasks:`. Undefined where nothing is written. */
function readTasks(value: unknown, root: Place): readonly TaskConfig[] | undefined {
  if (value === undefined || value === null) return undefined;
  const place = root.in('tasks');
  const read = readNamed(value, place, 'task', readTask).map(([, task]) => task);
  if (read.length > TASKS_MAX) place.add(`has ${read.length} tasks, and ${TASKS_MAX} are possible`);
  return read;
}

const otherUnits = /\.(?:socket|mount|timer|target|path|swap|scope|device|automount|slice)$/;

/** A task that runs a systemd unit: the unit itself says how. */
function checkUnit(run: string, written: Fields, place: Place): void {
  const unit = unitOfTask({ run });
  if (unit === undefined) place.in('run').add('cannot be a systemd unit', 'systemd:backup.service');
  if (otherUnits.test(run)) place.in('run').add('must be a service', 'systemd:backup.service');
  if (written.instances !== undefined) {
    place.in('instances').addKey('is not possible for a systemd unit, which runs once on a node');
  }
  for (const key of ['user', 'directory', 'environment'] as const) {
    if (written[key] !== undefined) {
      place.in(key).addKey('has no effect on a systemd unit: write it into the unit');
    }
  }
}

/** A node without a quorum knows neither the parts of other nodes, nor which due times they have made up for. */
function checkWithoutQuorum({ schedule, instances, missed, service }: Fields, place: Place): void {
  if (schedule === undefined) place.addKey('has no effect without a schedule');
  if (instances !== undefined) place.addKey('is not possible with instances');
  if (service !== undefined) place.addKey('is not possible with service');
  if (missed === 'all') place.addKey('is not possible with `missed: all`');
}

function readTask(value: unknown, place: Place): TaskConfig {
  const fields = readFields(value, place, shape, ['run']) ?? {};
  const written: Fields = readSettings(taskSettings, fields, place);
  const { schedule, timeZone, directory = '/', environment = {}, user, run = '' } = written;
  if (run.includes('\0')) place.in('run').add('must not contain a NUL character');
  const read = schedule === undefined ? undefined : parseSchedule(schedule);
  if (typeof read === 'string') place.in('schedule').add(read, '"30 2 * * *", "@daily" or 15min');
  if (timeZone !== undefined && typeof read === 'object' && read.kind === 'interval') {
    place.in('time-zone').addKey('has no effect on an interval');
  }
  if (run.startsWith('systemd:')) checkUnit(run, written, place);
  if (written.perNode !== undefined && written.instances === undefined) {
    place.in('per-node').addKey('has no effect without instances');
  }
  if (written.withoutQuorum === 'run') checkWithoutQuorum(written, place.in('without-quorum'));
  if (directory !== HOME_DIRECTORY && !/^\/[^\r\n\0]*$/.test(directory)) {
    place.in('directory').add('must be an absolute path', 'or "~", the home directory of the user');
  }
  if (user !== undefined && !/^[a-z_][\w.-]*\$?$/i.test(user)) {
    place.in('user').add('cannot be the name of a user');
  }
  for (const name of Object.keys(environment)) {
    if (/^[A-Za-z_]\w*$/.test(name)) continue;
    place.in('environment', name).addKey('cannot name a variable');
  }
  return { id: resourceId(place.key), ...complete(taskSettings, { ...written, run }) };
}

interface SplitRules {
  readonly rules: readonly Rule[];
  readonly taskRules: readonly Rule[];
}

/** Keeps the rules that place tasks apart from those of resources. Other rules cannot name a task. */
function splitRules(all: readonly Rule[], names: ResourceNames, root: Place): SplitRules {
  const isTask = (name: string): boolean => names.get(name) === 'task';
  const rules: Rule[] = [];
  const taskRules: Rule[] = [];
  for (const [i, rule] of all.entries()) {
    const named = ruleNames(rule).filter(isTask);
    const [first] = named;
    if (first === undefined) rules.push(rule);
    else if (placesTask(rule, isTask)) taskRules.push(rule);
    else {
      const message = `${first} is a task: a rule can place it, also together with or apart from a resource`;
      root.in('rules', i).add(message, 'a task has no role, no order and no ticket');
    }
  }
  return { rules, taskRules };
}

function checkServices(tasks: readonly TaskConfig[], names: ResourceNames, root: Place): void {
  for (const { id, service } of tasks) {
    if (service === undefined || ['resource', 'group', 'clone'].includes(names.get(service) ?? ''))
      continue;
    const hint = `name the service whose data ${id} uses, or remove the task or its \`service\``;
    root.in('tasks', id, 'service').add(`there is no resource, group or clone '${service}'`, hint);
  }
}

function checkLocalRules(tasks: readonly TaskConfig[], rules: readonly Rule[], root: Place): void {
  const local = new Set(localTasksOf({ tasks }).map(({ id }) => id));
  for (const [i, rule] of rules.entries()) {
    if (rule.kind !== 'colocation' || !local.has(rule.dependent)) continue;
    if (Math.abs(rule.score) < INFINITY_SCORE) continue;
    const message = `${rule.dependent} has \`without-quorum: run\`, and a node without a quorum does not know where ${rule.primary} runs`;
    root.in('rules', i).add(message, 'give the rule a score, or name nodes with `only`');
  }
}

function placesTask(rule: Rule, isTask: (name: string) => boolean): boolean {
  switch (rule.kind) {
    case 'location':
    case 'condition':
    case 'only':
      return rule.role === undefined;
    case 'colocation':
      return isTask(rule.dependent) && !isTask(rule.primary) && rule.dependentRole === undefined;
    default:
      return false;
  }
}

/** `tasks:` without default values. */
function tasksBody(tasks: readonly TaskConfig[] = []): Plain {
  const usual = usualValues(taskSettings);
  return Object.fromEntries(
    tasks.map(({ id, ...task }) => [id, settingsBody(taskSettings, task, usual)]),
  );
}

/** Values of tasks that came later than their keys. */
function newerValues(file: unknown): readonly NewerValue[] {
  return entriesOf(fieldOf(file, 'tasks')).flatMap(([id, task]) => {
    const need = (
      key: string,
      level: number,
      isNewer: (text: string) => boolean,
    ): readonly NewerValue[] =>
      isNewer(String(fieldOf(task, key))) ? [{ path: ['tasks', id, key], level }] : [];
    return [
      ...need('run', TASK_PARTS_LEVEL, (run) => unitOfTask({ run }) !== undefined),
      ...need('schedule', CRON_LEVEL, hasLongStep),
      ...need('directory', CRON_LEVEL, (directory) => directory === HOME_DIRECTORY),
    ];
  });
}
