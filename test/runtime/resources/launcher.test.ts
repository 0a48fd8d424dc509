import { closeSync, existsSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  type Launched,
  Launcher,
  type LaunchLoad,
} from '../../../src/runtime/resources/launcher.ts';
import { SpawnLoad } from '../../../src/runtime/resources/spawn-load.ts';
import type { LaunchEnd } from '../../../src/runtime/resources/start-command.ts';

const patience = { timeout: 30_000, interval: 10 };
/** The real load depends on the machine, so the tests say how busy the launcher is. */
let isBusy: boolean;
const load: LaunchLoad = { add: () => {}, isBusy: () => isBusy, calmInMs: () => (isBusy ? 10 : 0) };
let launcher: Launcher;
let nowhere: number;
beforeEach(() => {
  isBusy = false;
  launcher = new Launcher(undefined, load);
  nowhere = openSync('/dev/null', 'w');
});
afterEach(() => {
  launcher.close();
  closeSync(nowhere);
});

function launch(...argv: readonly [string, ...string[]]): Promise<Launched> {
  return launcher.launch({
    argv,
    environment: {},
    stdout: nowhere,
    stderr: nowhere,
  });
}

async function run(...argv: readonly [string, ...string[]]): Promise<LaunchEnd> {
  const { ended } = await launch(...argv);
  return await ended;
}

/** The id of the thread that has started a process, as the kernel knows it. */
function parentThread(pid: number | undefined): number {
  const hasIt = (thread: string): boolean => {
    try {
      return readFileSync(`/proc/self/task/${thread}/children`, 'utf8')
        .split(' ')
        .includes(`${pid}`);
    } catch {
      return false; // That thread has just ended.
    }
  };
  return Number(readdirSync('/proc/self/task').find(hasIt));
}

/** The thread that starts the next command. */
async function startingThread(): Promise<number> {
  const { pid, ended } = await launch('/bin/sleep', '60');
  const thread = parentThread(pid);
  process.kill(pid ?? Number.NaN, 'SIGKILL');
  await ended;
  return thread;
}

/** Makes the launcher busy, and returns the id of its thread. */
async function makeBusy(): Promise<number> {
  const own = await startingThread();
  isBusy = true;
  return await vi.waitFor(async () => {
    const thread = await startingThread();
    expect(thread).not.toBe(own);
    return thread;
  }, patience);
}

describe.each(['calm', 'busy'])('commands of a %s launcher', (state) => {
  const begin = async (): Promise<void> => {
    if (state === 'busy') await makeBusy();
  };

  it('end as they end', async () => {
    await begin();
    expect(await run('/bin/sh', '-c', 'exit 7')).toEqual({ kind: 'exited', code: 7 });
    expect(await run('/bin/sh', '-c', 'kill -9 $$')).toEqual({
      kind: 'signalled',
      signal: 'SIGKILL',
    });
    expect(await run('/nowhere')).toMatchObject({
      kind: 'not-run',
      error: expect.stringContaining('ENOENT'),
    });
  }, 60_000);

  it('that the kernel refuses are reported as that, and the next one is started all the same', async () => {
    await begin();
    // One text of a command line or an environment has 128 KiB at most (execve(2)).
    const refused = await run('/bin/echo', 'x'.repeat(140_000));
    expect(refused).toMatchObject({ kind: 'not-run', error: expect.stringContaining('E2BIG') });
    expect(await run('/bin/true')).toEqual({ kind: 'exited', code: 0 });
  }, 60_000);

  it('do not inherit the raised priority of this process, which keeps it', async () => {
    const before = getPriority();
    try {
      setPriority(-5); // Without the right to, there is none to inherit.
    } catch {}
    const raised = getPriority();
    await begin();
    expect(await run('/bin/sh', '-c', '[ "$(nice)" -ge 0 ]')).toEqual({ kind: 'exited', code: 0 });
    expect(getPriority()).toBe(raised);
    setPriority(before);
  }, 60_000);
});

describe('the launcher', () => {
  it('lets other work run between two starts', async () => {
    const order: string[] = [];
    const starts = [1, 2].map(() => launch('/bin/true').then(() => order.push('start')));
    setImmediate(() => order.push('other'));
    await Promise.all(starts);
    expect(order).toEqual(['start', 'other', 'start']);
  });

  it('ends its thread when it is calm again, but not before the commands of that thread', async () => {
    const thread = await makeBusy();
    const { pid, ended } = await launch('/bin/sleep', '60');
    isBusy = false;
    expect(await startingThread()).not.toBe(thread);
    expect(parentThread(pid)).toBe(thread);
    process.kill(pid ?? Number.NaN, 'SIGTERM');
    expect(await ended).toEqual({ kind: 'signalled', signal: 'SIGTERM' });
    await vi.waitFor(() => expect(existsSync(`/proc/self/task/${thread}`)).toBe(false), patience);
    expect(await makeBusy()).not.toBe(thread);
  }, 60_000);

  it('starts all commands itself if its thread does not work', async () => {
    isBusy = true;
    launcher = new Launcher(new URL('file:///nowhere.ts'), load);
    const codes = Array.from({ length: 30 }, (_, code) => code);
    const ends = await Promise.all(codes.map((code) => run('/bin/sh', '-c', `exit ${code}`)));
    expect(ends).toEqual(codes.map((code) => ({ kind: 'exited', code })));
  }, 60_000);
});

describe('the load of starts', () => {
  it('stays calm with a monitor of 5 ms each second', () => {
    const spawns = new SpawnLoad();
    for (let second = 0; second < 3600; second += 1) spawns.add(5, second * 1000);
    expect(spawns.isBusy(3_599_000)).toBe(false);
    expect(spawns.calmInMs(3_600_000)).toBe(0);
  });

  it('is busy after two starts of a saturated machine, and calm a minute after any number', () => {
    const spawns = new SpawnLoad();
    spawns.add(60, 60);
    expect(spawns.isBusy(60)).toBe(false);
    spawns.add(60, 120);
    expect(spawns.isBusy(120)).toBe(true);
    for (let start = 0; start < 1000; start += 1) spawns.add(60, 120);
    expect(spawns.calmInMs(120)).toBe(60_000);
  });
});
