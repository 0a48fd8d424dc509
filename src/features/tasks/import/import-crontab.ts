import { Document, isMap, isScalar, visit } from 'yaml';
import { linesText, type Note, Notes, type Place } from '../../../import/notes.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { pathsIn } from '../../../model/text/named-paths.ts';
import { runsJobsOfHost } from '../../../model/text/shell-line.ts';
import { wantedVolumes } from '../../volumes/model/wanted.ts';
import { parseSchedule } from '../model/task-schedule.ts';
import { usedData } from '../model/used-data.ts';
import { HOME_DIRECTORY } from '../model.ts';
import { jobCommand } from './job-command.ts';
import { jobProgram } from './job-program.ts';
import { type CrontabLine, readCrontab, seemsToHaveUsers } from './read-crontab.ts';

export interface CrontabOptions {
  /** Whether there is a column for the user; undefined: the lines show it. */
  readonly hasUsers: boolean | undefined;
  /** The time zone of the host that had the crontab. */
  readonly timeZone: string;
  /** The user of a crontab without such a column; undefined: root. */
  readonly owner?: string | undefined;
  /** That of the cluster; undefined: there is none yet. */
  readonly config?: Pick<ClusterConfig, 'resources'> | undefined;
}

export interface ImportedCrontab {
  /** `tasks:` in YAML, with comments. */
  readonly text: string;
  readonly tasks: number;
  readonly notes: readonly Note[];
}

type Job = Extract<CrontabLine, { readonly kind: 'job' }>;

/** The variables that the lines above a job have set for it. */
type Environment = Readonly<Record<string, string>>;

/** Variables that cron itself reads; the command gets the others. */
const ofCron: Readonly<Record<string, string>> = {
  MAILTO: 'results are in `holdfast task history`; `alerts:` reports failures',
  MAILFROM: 'cron sends no mail any more',
  CONTENT_TYPE: 'cron sends no mail any more',
  CONTENT_TRANSFER_ENCODING: 'cron sends no mail any more',
  RANDOM_DELAY: 'there is no random delay',
  LOGNAME: 'it is the name of the user',
};

/** Makes tasks of the jobs of a crontab. What has no counterpart is noted with its line. */
export function importCrontab(text: string, options: CrontabOptions): ImportedCrontab {
  const { hasUsers = seemsToHaveUsers(text) } = options;
  const notes = new Notes();
  const tasks: Record<string, unknown> = {};
  const comments = new Map<string, string>();
  let environment: Environment = {};
  for (const item of readCrontab(text, hasUsers)) {
    const place = notes.at(item, 'tasks');
    if (item.kind === 'unknown') place.leftOut(`'${item.text.slice(0, 60)}' is not a cron job`);
    else if (item.kind === 'variable') {
      const reason = ofCron[item.name];
      if (reason === undefined) environment = { ...environment, [item.name]: item.value };
      else place.leftOut(`${item.name}: ${reason}`);
    } else if (runsJobsOfHost(item.command)) {
      const [directory] = /\/etc\/cron\.\w+/.exec(item.command) ?? [];
      place.leftOut(
        `run-parts ${directory}: each host needs these jobs, such as log rotation; keep the line in its crontab`,
      );
    } else {
      const schedule = scheduleOf(item.schedule);
      if (schedule.kind === 'none') {
        place.leftOut(`${item.schedule} ${item.command.slice(0, 60)}: ${schedule.reason}`);
        continue;
      }
      const name = freeName(item.command, tasks);
      const ofTask = notes.at(item, 'tasks', name);
      tasks[name] = taskBody(item, schedule.text, environment, options, ofTask);
      proposeService(item.command, options, ofTask);
      if (item.comment !== undefined) comments.set(name, item.comment);
      if (schedule.text !== item.schedule && !item.schedule.startsWith('@')) {
        ofTask.adapted(`the schedule was ${item.schedule}`);
      }
    }
  }
  return {
    text: yamlText(tasks, comments, notes.list()),
    tasks: Object.keys(tasks).length,
    notes: notes.list(),
  };
}

/** Directories in which services usually keep their data. */
const usualData = /^\/(?:srv|var\/(?:www|mail|lib\/[^/]+))(?=\/|$)/;

function proposeService(command: string, { config }: CrontabOptions, place: Place): void {
  const used = config && usedData(command, config);
  const [usual] = pathsIn(command).flatMap((path) => usualData.exec(path) ?? []);
  const services = config ? wantedVolumes(config).map(({ owner }) => owner.id) : [];
  if (used !== undefined)
    place.adapted(
      `add \`service: ${used.service}\`, so that it runs where ${used.directory} is mounted`,
    );
  // A script can reach the data through a socket or its configuration, without naming a directory.
  else if (services.length > 0)
    place.adapted(
      `if it uses the data of a service, add ${services.map((it) => `\`service: ${it}\``).join(' or ')}, so that it runs on the node of that service`,
    );
  else if (usual !== undefined)
    place.adapted(
      `if ${usual} has the data of a service, add \`service: NAME\`, so that it runs on the node of that service`,
    );
}

type ReadSchedule =
  | { readonly kind: 'some'; readonly text: string }
  | { readonly kind: 'none'; readonly reason: string };

/** The schedule as a task has it: `5/10` is a range with a step for some versions of cron. */
function scheduleOf(written: string): ReadSchedule {
  if (written === '@reboot') {
    return { kind: 'none', reason: 'it runs at each boot: make it a systemd unit of that host' };
  }
  const maxima = [59, 23, 31, 12, 6];
  const fields = written.startsWith('@') ? [written] : written.split(/\s+/);
  const text = fields
    .map((field, i) => field.replace(/(?<![\d-])(\d+)\/(\d+)/g, `$1-${maxima[i]}/$2`))
    .join(' ');
  const parsed = parseSchedule(text);
  return typeof parsed === 'string' ? { kind: 'none', reason: parsed } : { kind: 'some', text };
}

function taskBody(
  job: Job,
  schedule: string,
  environment: Environment,
  { timeZone, owner }: CrontabOptions,
  place: Place,
) {
  const isUtc = /^(?:Etc\/)?(?:UTC|UCT|Zulu|GMT)$/i.test(timeZone);
  const user = job.user || owner;
  const { SHELL = '/bin/sh', CRON_TZ, TZ } = environment;
  if (CRON_TZ !== undefined && CRON_TZ !== timeZone) {
    place.adapted(
      `the schedule is in ${timeZone}, because Debian's cron ignores CRON_TZ; for cronie (RHEL, SUSE) write time-zone: ${CRON_TZ}`,
    );
  } else if (TZ !== undefined && TZ !== timeZone) {
    place.adapted(`the schedule is in ${timeZone}, as with cron: TZ is only for the command`);
  }
  return {
    run: jobCommand(job.command, SHELL, place),
    schedule,
    ...(isUtc ? {} : { 'time-zone': timeZone }),
    ...(user === undefined || user === 'root' ? {} : { user }),
    directory: HOME_DIRECTORY,
    ...(Object.keys(environment).length === 0 ? {} : { environment }),
  };
}

/** A name after the program of the job. */
function freeName(command: string, taken: Readonly<Record<string, unknown>>): string {
  const program = jobProgram(command) ?? 'task';
  const base =
    program
      .split('/')
      .filter((part) => part !== '')
      .at(-1) ?? 'task';
  const name = base
    .replace(/\.\w{1,4}$/, '')
    .replace(/[^\w-]+/g, '-')
    .replace(/^[^A-Za-z0-9]+/, '');
  const plain = name.slice(0, 50) || 'task';
  for (let number = 1; ; number += 1) {
    const free = number === 1 ? plain : `${plain}-${number}`;
    if (!Object.hasOwn(taken, free)) return free;
  }
}

function yamlText(
  tasks: Readonly<Record<string, unknown>>,
  comments: ReadonlyMap<string, string>,
  notes: readonly Note[],
): string {
  const document = new Document({ tasks }, { aliasDuplicateObjects: false });
  const ofAll = notes.filter(({ path }) => path.length < 2).map(noteText);
  if (ofAll.length > 0) document.commentBefore = ofAll.map((line) => ` ${line}`).join('\n');
  visit(document, {
    Pair: (_, { key }, path) => {
      if (!isScalar(key) || path.length !== 4 || !isMap(path.at(-1))) return;
      const name = String(key.value);
      const lines = [
        comments.get(name),
        ...notes.filter((note) => note.path[1] === name).map(noteText),
      ].filter((line) => line !== undefined);
      if (lines.length > 0) key.commentBefore = lines.map((line) => ` ${line}`).join('\n');
    },
  });
  return document.toString({ lineWidth: 0 });
}

function noteText(note: Note): string {
  const lines = linesText(note);
  const what = note.kind === 'left-out' ? 'left out: ' : '';
  return `${what}${note.text}${lines === undefined ? '' : ` (${lines})`}`;
}
