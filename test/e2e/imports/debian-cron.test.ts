import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { nextDue } from '../../../src/features/tasks/calendar/due-times.ts';
import { importCrontab } from '../../../src/features/tasks/import/import-crontab.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { schedules } from './crontab-lines.ts';

const run = promisify(execFile);
const MINUTE_MS = 60_000;
const timeZone = 'Europe/Berlin';
const LINES_PER_FILE = 1000;
const lines = schedules(10_000, 1).map((schedule, i) => `${schedule} root job${i}\n`);

/** Each with its difference to UTC at its beginning, and its hours. */
const days: readonly (readonly [day: string, offset: string, hours: number])[] = [
  ['2027-01-01', '+01', 24],
  ['2027-01-31', '+01', 24],
  ['2027-02-28', '+01', 24],
  ['2027-03-01', '+01', 24],
  ['2027-03-28', '+01', 23],
  ['2027-04-30', '+02', 24],
  ['2027-07-15', '+02', 24],
  ['2027-10-31', '+02', 25],
  ['2027-12-31', '+01', 24],
  ['2028-02-28', '+01', 24],
  ['2028-02-29', '+01', 24],
  ['2028-03-01', '+01', 24],
];
const afterGapMs = Date.parse('2027-03-28T03:00+02:00');

const directory = mkdtempSync(join(tmpdir(), 'holdfast-cron-'));
const library = join(directory, 'virtual-time.so');
/** Each is the /etc/cron.d of one run of cron, because a small process forks faster. */
const folders: string[] = [];
/** The schedules of the imported tasks, by the names of their jobs. */
const imported = new Map<string, string>();

beforeAll(async () => {
  await run('gcc', [
    '-shared',
    '-fPIC',
    '-o',
    library,
    join(import.meta.dirname, 'virtual-time.c'),
  ]);
  for (let at = 0; at < lines.length; at += LINES_PER_FILE) {
    const crontab = lines.slice(at, at + LINES_PER_FILE).join('');
    const folder = join(directory, `from-${at}`);
    mkdirSync(folder);
    writeFileSync(join(folder, 'jobs'), crontab, { mode: 0o644 });
    folders.push(folder);
    const { tasks } = parse(importCrontab(crontab, { hasUsers: true, timeZone }).text) as {
      readonly tasks: Readonly<Record<string, { readonly schedule: string }>>;
    };
    for (const [name, { schedule }] of Object.entries(tasks)) imported.set(name, schedule);
  }
});
afterAll(() => removeScratch(directory));

/** cron gets its own mounts, without the crontabs of this machine. */
const startCron = `mount -t tmpfs none /run && mount -t tmpfs none /var/spool &&
  mkdir -p /var/spool/cron/crontabs && touch /run/empty && mount --bind /run/empty /etc/crontab &&
  mount --bind "$1" /etc/cron.d && LD_PRELOAD="$2" exec /usr/sbin/cron -f`;

/** The minutes in which cron starts each job. */
async function runsOfCron(
  fromMs: number,
  untilMs: number,
): Promise<ReadonlyMap<string, readonly number[]>> {
  // It begins with the minute after its start.
  const clock = { FROM_S: String(fromMs / 1000 - 59), UNTIL_S: String(untilMs / 1000) };
  const options = {
    env: { PATH: process.env.PATH, TZ: timeZone, ...clock },
    maxBuffer: 100_000_000,
  };
  const ended = await Promise.all(
    folders.map((folder) =>
      run('unshare', ['--mount', 'sh', '-c', startCron, 'sh', folder, library], options),
    ),
  );
  const stdout = ended.map((result) => result.stdout).join('');
  expect(stdout).not.toMatch(/error|bad /i);
  const runs = new Map<string, number[]>();
  for (const [, seconds, job = ''] of stdout.matchAll(/^(\d+) \(root\) CMD \((\w+)\)$/gm)) {
    const atMs = Math.floor(Number(seconds) / 60) * MINUTE_MS;
    const own = runs.get(job) ?? [];
    // The documented difference: cron starts a job once for each of its times in the gap, and a task is due once.
    if (atMs !== afterGapMs || own.at(-1) !== atMs) own.push(atMs);
    runs.set(job, own);
  }
  return runs;
}

/** None for a line that the import has left out, such as one for 30 February. */
function dueTimes(job: string, fromMs: number, untilMs: number): readonly number[] {
  const schedule = imported.get(job);
  const times: number[] = [];
  if (schedule === undefined) return times;
  let at = nextDue(schedule, timeZone, fromMs - 1);
  for (; at !== undefined && at < untilMs; at = nextDue(schedule, timeZone, at)) times.push(at);
  return times;
}

test.each(days)(
  "10 000 imported lines are due on %s when Debian's cron runs them",
  async (day, offset, hours) => {
    const fromMs = Date.parse(`${day}T00:00${offset}:00`);
    const untilMs = fromMs + hours * 60 * MINUTE_MS;
    const runs = await runsOfCron(fromMs, untilMs);
    expect(runs.size).toBeGreaterThan(1000);
    const text = (times: readonly number[]): string =>
      times.map((ms) => new Date(ms).toISOString().slice(11, 16)).join(' ');
    const differences = lines.flatMap((line, i) => {
      const cron = text(runs.get(`job${i}`) ?? []);
      const holdfast = text(dueTimes(`job${i}`, fromMs, untilMs));
      return cron === holdfast ? [] : [{ line, cron, holdfast }];
    });
    expect(differences.slice(0, 10)).toEqual([]);
  },
);
