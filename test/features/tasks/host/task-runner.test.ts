import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { taskSettings } from '../../../../src/features/tasks/config/settings.ts';
import { TaskRunner } from '../../../../src/features/tasks/host/task-runner.ts';
import type { TaskConfig, TaskRun, TaskRunEnd } from '../../../../src/features/tasks/model.ts';
import { nodeId, resourceId } from '../../../../src/model/ids.ts';
import { complete } from '../../../../src/model/settings/setting.ts';
import { MarkerGate } from '../../../../src/runtime/gate/marker-gate.ts';
import { Launcher } from '../../../../src/runtime/resources/launcher.ts';
import { removeScratch } from '../../../remove-scratch.ts';

const task = resourceId('backup');
const incarnation = 7;
/** The machine may be busy. */
const patient = { timeout: 30_000 } as const;

let directory: string;
let gate: MarkerGate;
/** By the number of the run, and for a part `RUN/PART`. */
let ends: Map<number | string, TaskRunEnd>;
let runners: TaskRunner[];
let launchers: Launcher[];

/** A process of the agent. */
function runner(clusterId = 'shop'): TaskRunner {
  const launcher = new Launcher();
  const made = new TaskRunner({
    clusterId,
    node: nodeId('alpha'),
    gate,
    launcher,
    runDirectory: directory,
    stateDirectory: directory,
    onEnd: (run, end, part) => ends.set(part === undefined ? run : `${run}/${part.part}`, end),
  });
  runners.push(made);
  launchers.push(launcher);
  return made;
}

function config(run: string, over: Partial<TaskConfig> = {}): TaskConfig {
  return { ...complete(taskSettings, {}), id: task, run, ...over };
}

function run(number: number): TaskRun {
  const due = { dueMs: Date.UTC(2026, 11, 21, 2, 30), attempt: 2, failures: 1, interruptions: 0 };
  return { ...due, task, number, node: nodeId('alpha'), incarnation, sinceMs: 0 };
}

async function endOf(number: number | string): Promise<TaskRunEnd | undefined> {
  await expect.poll(() => ends.has(number), patient).toBe(true);
  return ends.get(number);
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-tasks-'));
  gate = new MarkerGate(join(directory, 'gate'));
  gate.open(incarnation);
  [ends, runners, launchers] = [new Map(), [], []];
});
afterEach(() => {
  for (const made of runners) made.close();
  for (const launcher of launchers) launcher.close();
  gate.putDown(incarnation, 'kill', []);
  removeScratch(directory);
});

describe('a run of a task', () => {
  test('has its variables, and reports its exit code, last line and output', async () => {
    const host = runner();
    const names = ['TASK', 'DUE', 'ATTEMPT', 'RUN'].map((name) => `$HOLDFAST_${name}`);
    const command = `echo ${names.join(' ')} $WHERE; echo "no space" >&2; exit 3`;
    const environment = { WHERE: '/srv' };
    host.do({ kind: 'start', config: config(command, { environment }), run: run(41) });
    expect(await endOf(41)).toMatchObject({ outcome: 'failed', exitCode: 3, reason: 'no space' });
    expect(await host.output(task, 41)).toBe(
      'backup 2026-12-21T02:30:00.000Z 2 41 /srv\nno space\n',
    );
  });

  test('ends soon if it is stopped while its command is about to start', async () => {
    const host = runner();
    host.do({ kind: 'start', config: config('sleep 1000'), run: run(40) });
    host.do({ kind: 'stop', run: 40, outcome: 'stopped' });
    const end = await endOf(40);
    expect(end).toMatchObject({ outcome: 'stopped' });
    expect(end?.durationMs).toBeLessThan(9000); // SIGKILL comes after 10 s.
  });

  test('ends with all that it has started', async () => {
    const file = join(directory, 'pid');
    runner().do({
      kind: 'start',
      config: config(`setsid sleep 1000 & echo $! > ${file}`),
      run: run(42),
    });
    const reason = '1 background process was killed';
    expect(await endOf(42)).toMatchObject({ outcome: 'done', reason });
    expect(existsSync(`/proc/${readFileSync(file, 'utf8').trim()}/exe`)).toBe(false);
  });

  test.each([
    'sh -c "sleep 1.2; echo saved; exit 4" &',
    'sh -c "sleep 1.2; echo saved; exit 4" & # nightly',
    'sh -c "sleep 1.2; exit 4" &>/dev/null',
  ])(
    'lasts until the work of a line is done that a crontab had in the background: %s',
    async (line) => {
      runner().do({ kind: 'start', config: config(line), run: run(50) });
      expect(await endOf(50)).toMatchObject({ outcome: 'failed', exitCode: 4 });
    },
  );

  test('has the shell that SHELL names, if that understands the lines of sh', async () => {
    const host = runner();
    const start = (number: number, line: string, SHELL: string): void =>
      host.do({
        kind: 'start',
        config: config(line, { environment: { SHELL } }),
        run: run(number),
      });
    start(51, '[[ -d / ]] && echo bash', '/bin/bash');
    expect(await endOf(51)).toMatchObject({ outcome: 'done', reason: 'bash' });
    start(52, 'echo $0', '/usr/sbin/nologin');
    expect(await endOf(52)).toMatchObject({ outcome: 'done', reason: '/bin/sh' });
    start(53, 'true', '/opt/gone/zsh');
    expect(await endOf(53)).toMatchObject({
      outcome: 'failed',
      reason: 'there is no shell /opt/gone/zsh',
    });
  });

  test('begins in the home directory with "~", and in / if there is none', async () => {
    const host = runner();
    for (const [number, HOME, reason] of [
      [54, directory, directory],
      [55, '/gone', '/'],
    ] as const) {
      const over = { directory: '~', environment: { HOME } };
      host.do({ kind: 'start', config: config('pwd', over), run: run(number) });
      expect(await endOf(number)).toMatchObject({ reason });
    }
  });

  test('has the variables of its user', async () => {
    // Only root can be another user.
    const { username, homedir } =
      process.geteuid?.() === 0 ? { username: 'daemon', homedir: '/usr/sbin' } : userInfo();
    const line = 'echo $(id -un) $LOGNAME $USER $HOME $SHELL';
    runner().do({ kind: 'start', config: config(line, { user: username }), run: run(56) });
    const reason = `${username} ${username} ${username} ${homedir} /bin/sh`;
    expect(await endOf(56)).toMatchObject({ outcome: 'done', reason });
  });

  test('outlives the agent, and never begins a second time', async () => {
    const file = join(directory, 'begun');
    const go = join(directory, 'go');
    const command = `echo x >> ${file}; until [ -e ${go} ]; do sleep 0.05; done; exit 5`;
    const wish = { kind: 'start', config: config(command), run: run(43) } as const;
    const first = runner();
    first.do(wish);
    await expect.poll(() => existsSync(file), patient).toBe(true);
    first.close();
    runner().do(wish);
    launchers.at(0)?.close();
    writeFileSync(go, '');
    expect(await endOf(43)).toMatchObject({ outcome: 'failed', exitCode: 5 });
    // The log has the end, and the next process does not know it yet: it reports it again.
    runner().do({ kind: 'open', runs: [], upTo: 99 });
    ends.clear();
    runner().do(wish);
    expect(await endOf(43)).toMatchObject({ exitCode: 5 });
    expect(readFileSync(file, 'utf8')).toBe('x\n');
  });

  test('is not taken for one of a former cluster with the same number', async () => {
    runner('former').do({ kind: 'start', config: config('exit 5'), run: run(47) });
    expect(await endOf(47)).toMatchObject({ exitCode: 5 });
    ends.clear();
    runner('present').do({ kind: 'start', config: config('exit 0'), run: run(47) });
    expect(await endOf(47)).toMatchObject({ outcome: 'done' });
  });

  test('is ended after its timeout, on request, and with its gate', async () => {
    const host = runner();
    const long = 'echo working; sleep 1000';
    host.do({ kind: 'start', config: config(long, { timeoutMs: 1000 }), run: run(44) });
    expect(await endOf(44)).toMatchObject({ outcome: 'timed-out' });
    host.do({ kind: 'start', config: config(long), run: run(45) });
    await expect.poll(() => host.output(task, 45), patient).toBe('working\n');
    host.do({ kind: 'stop', run: 45, outcome: 'stopped' });
    expect(await endOf(45)).toMatchObject({ outcome: 'stopped', reason: 'it was ended: working' });
    host.do({ kind: 'start', config: config(long), run: run(46) });
    await expect.poll(() => host.output(task, 46), patient).toBe('working\n');
    gate.putDown(incarnation, 'kill', []);
    expect(await endOf(46)).toMatchObject({ outcome: 'interrupted' });
    host.do({ kind: 'start', config: config('true'), run: run(47) });
    expect(await endOf(47)).toMatchObject({ outcome: 'interrupted' });
  });

  test('that cannot begin fails with the reason', async () => {
    const host = runner();
    host.do({ kind: 'start', config: config('true', { user: 'no-such-user' }), run: run(48) });
    expect(await endOf(48)).toMatchObject({ reason: 'there is no user no-such-user' });
    host.do({ kind: 'start', config: config('true', { directory: '/no/such' }), run: run(49) });
    expect(await endOf(49)).toMatchObject({ reason: 'there is no directory /no/such' });
    host.do({ kind: 'start', config: undefined, run: run(50) });
    expect(await endOf(50)).toMatchObject({ outcome: 'stopped' });
  });

  test('keeps the beginning and the end of a long output', async () => {
    const host = runner();
    host.do({ kind: 'start', config: config('seq 1 300000'), run: run(51) });
    expect(await endOf(51)).toMatchObject({ outcome: 'done', reason: '300000' });
    const output = (await host.output(task, 51)) ?? '';
    expect(output.startsWith('1\n2\n')).toBe(true);
    expect(output).toContain('[… output left out …]');
    expect(output.length).toBeLessThan(70_000);
  });
});

describe('a part of a run', () => {
  function wish(command: string, part: number, taken = 60) {
    const whole = { ...run(52), parts: { count: 20, only: '1-20' } };
    const id = { part, taken };
    return { kind: 'start', config: config(command), run: whole, part: id } as const;
  }

  test('runs beside the others, knows its number, and has an output of its own', async () => {
    const host = runner();
    const command = 'echo $HOLDFAST_PART of $HOLDFAST_PARTS; exit $((HOLDFAST_PART % 2))';
    for (const part of [7, 8, 9]) host.do(wish(command, part));
    expect(await endOf('52/7')).toMatchObject({ outcome: 'failed', reason: '7 of 20' });
    expect(await endOf('52/8')).toMatchObject({ outcome: 'done' });
    await endOf('52/9');
    expect(await host.output(task, 52, 8)).toBe('8 of 20\n');
    const failed = (await host.failures(task, 52)).map(({ part, exitCode }) => [part, exitCode]);
    expect(failed.toSorted()).toEqual([
      [7, 1],
      [9, 1],
    ]);
  });

  test('that is over or was given back never begins again by the same entry of the log', async () => {
    const file = join(directory, 'begun');
    const first = runner();
    first.do(wish(`echo x >> ${file}`, 1));
    first.do({ ...wish('', 2), config: undefined });
    await endOf('52/1');
    expect(await endOf('52/2')).toMatchObject({ outcome: 'stopped' });
    first.close();
    ends.clear();
    const second = runner();
    for (const part of [1, 2]) second.do(wish(`echo x >> ${file}`, part));
    expect(await endOf('52/1')).toMatchObject({ outcome: 'done' });
    expect(await endOf('52/2')).toMatchObject({ outcome: 'stopped' });
    expect(readFileSync(file, 'utf8')).toBe('x\n');
    ends.clear();
    second.do(wish(`echo x >> ${file}`, 2, 61));
    expect(await endOf('52/2')).toMatchObject({ outcome: 'done' });
    expect(readFileSync(file, 'utf8')).toBe('x\nx\n');
  });
});
