import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import type { Cell } from '../../../src/runtime/gate/gate.ts';
import { type LifeEvent, LifeWatch } from '../../../src/runtime/resources/life-watch.ts';

const web = instanceId('web');
const patient = { timeout: 30_000 };
let main: ChildProcess;
let worker: ChildProcess;
let events: LifeEvent[];
let life: LifeWatch;

/** A main process that leaves another one behind: the control group does not become empty. */
function cellOf(processes: readonly ChildProcess[]): Cell {
  return {
    name: 'start-1',
    fileName: 'web',
    instance: web,
    gate: undefined,
    eventsFile: undefined,
    processes: () => processes.flatMap(({ pid }) => pid ?? []),
    enter: () => ['true'],
    kill: () => {},
    remove: () => true,
  };
}

beforeEach(() => {
  [main, worker] = [spawn('sleep', ['1000']), spawn('sleep', ['1000'])];
  events = [];
  life = new LifeWatch((event) => events.push(event));
});
afterEach(() => {
  life.close();
  main.kill('SIGKILL');
  worker.kill('SIGKILL');
});

describe('the end of a main process', () => {
  test('is reported in the moment in which its parent knows it', async () => {
    const ended = once(main, 'exit');
    expect(life.watch(web, [cellOf([main, worker])], main.pid, ended)).toBe(true);
    main.kill('SIGKILL');
    await ended;
    await Promise.resolve();
    expect(events).toMatchObject([{ kind: 'main-exited', instance: web, certain: true }]);
  });

  test('is noticed also if its parent has given up before', async () => {
    life.watch(web, [cellOf([main, worker])], main.pid, Promise.resolve());
    await Promise.resolve();
    expect(events).toEqual([]);
    main.kill('SIGKILL');
    await expect.poll(() => events, patient).toMatchObject([{ kind: 'main-exited' }]);
  });

  test('is reported by the kernel without a timer, also for a process that this agent has not started', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    life.watch(web, [cellOf([main, worker])], main.pid);
    while (vi.getTimerCount() > 0) await setImmediate();
    expect(events).toEqual([]);
    main.kill('SIGKILL');
    while (events.length === 0) await setImmediate();
    expect(events).toMatchObject([{ kind: 'main-exited' }]);
  });

  test('is noticed if an earlier agent has started it', async () => {
    life.watch(web, [cellOf([main, worker])], main.pid);
    main.kill('SIGKILL');
    await expect.poll(() => events, patient).toMatchObject([{ kind: 'main-exited' }]);
  });
});
