import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import { type Cell, type Gate, gateShutCode } from '../../../src/runtime/gate/gate.ts';
import { processStat } from '../../../src/runtime/gate/proc.ts';
import {
  clearGate,
  foreignGroup,
  gateKinds,
  opened,
  sleepingUnit,
  temporaryDirectory,
  until,
} from './support.ts';

const web = instanceId('web:1');

function enter(cell: Cell, ...argv: string[]): ChildProcess {
  const [file, ...rest] = cell.enter(argv);
  return spawn(file, rest, { stdio: 'ignore', detached: true });
}

function exitOf(child: ChildProcess): Promise<number | string | null> {
  return new Promise((resolve) => child.once('exit', (code, signal) => resolve(code ?? signal)));
}

for (const { kind, make } of gateKinds()) {
  describe(`gate of ${kind}`, () => {
    let directory: ReturnType<typeof temporaryDirectory>;
    let gate: Gate;

    beforeEach(() => {
      directory = temporaryDirectory();
      gate = make(directory.path);
    });

    afterEach(async () => {
      await clearGate(gate, directory.path);
      directory.remove();
    });

    async function startSleepers(count: number, incarnation: number | undefined): Promise<Cell> {
      const cell = opened(gate.makeCell(incarnation, web, 'start-1'));
      for (let i = 0; i < count; i += 1) enter(cell, 'sleep', '1000');
      await until(() => cell.processes().length === count);
      return cell;
    }

    test('an operation runs inside its cell and its result comes back', async () => {
      gate.open(5);
      const cell = opened(gate.makeCell(5, web, 'start-1'));
      expect(await exitOf(enter(cell, 'sh', '-c', 'exit 3'))).toBe(3);
      await until(() => cell.remove());
    });

    test('a gate that was never opened lets nothing in', () => {
      expect(gate.makeCell(7, web, 'start-1')).toBeUndefined();
    });

    test('put down by kill, nothing is left, and nothing new gets in', async () => {
      gate.open(5);
      await startSleepers(10, 5);
      gate.putDown(5, 'kill', []);
      await until(() => gate.left(5, []).length === 0);
      expect(gate.makeCell(5, web, 'start-2')).toBeUndefined();
    });

    test('a launcher that was made before the gate was shut and enters after it fails', async () => {
      gate.open(5);
      const cell = opened(gate.makeCell(5, web, 'start-1'));
      const witness = `${directory.path}/acted`;
      gate.putDown(5, 'term', []);
      const late = enter(cell, 'touch', witness);
      expect(await exitOf(late)).toBe(gateShutCode);
      expect(existsSync(witness)).toBe(false);
    });

    test('a polite put-down shuts the gate while processes still end in their own way', async () => {
      gate.open(5);
      const cell = opened(gate.makeCell(5, web, 'start-1'));
      enter(
        cell,
        'sh',
        '-c',
        'trap "" TERM; touch "$0"; while :; do sleep 0.05; done',
        `${directory.path}/up`,
      );
      await until(() => existsSync(`${directory.path}/up`));
      expect(gate.putDown(5, 'term', [])).not.toEqual([]);
      expect(gate.makeCell(5, web, 'start-2')).toBeUndefined();
      expect(gate.left(5, []).join()).toMatch(/process \d+ \((sh|sleep)\)/);
      await until(() => gate.putDown(5, 'kill', []).length === 0);
    });

    test.each([
      ['mariadbd', 'SIGKILL'],
      ['mysqld', 'SIGKILL'],
      ['postgres', 'SIGTERM'],
    ])('a polite put-down ends %s with %s', async (name, signal) => {
      gate.open(5);
      const program = join(directory.path, name);
      symlinkSync('/bin/sleep', program);
      const ended = exitOf(enter(opened(gate.makeCell(5, web, 'start-1')), program, '1000'));
      await until(() => gate.left(5, []).join().includes(`(${name})`));
      gate.putDown(5, 'term', []);
      expect(await ended).toBe(signal);
    });

    test('a gate that opens again takes operations again', async () => {
      gate.open(5);
      await startSleepers(2, 5);
      gate.putDown(5, 'term', []);
      gate.open(5);
      const cell = opened(gate.makeCell(5, web, 'start-2'));
      expect(await exitOf(enter(cell, 'true'))).toBe(0);
    });

    test('processes that fork without end are all killed', async () => {
      gate.open(5);
      const cell = opened(gate.makeCell(5, web, 'start-1'));
      const script = 'i=0; while [ $i -lt 3000 ]; do (sleep 0.02; :) & i=$((i+1)); done; wait';
      for (let i = 0; i < 2; i += 1) enter(cell, 'sh', '-c', script);
      await until(() => cell.processes().length > 5);
      await until(() => gate.putDown(5, 'kill', []).length === 0, 20_000);
      expect(gate.left(5, [])).toEqual([]);
    });

    test('a daemon that leaves its session and clears its environment is still found', async () => {
      gate.open(5);
      const cell = opened(gate.makeCell(5, web, 'start-1'));
      enter(cell, 'sh', '-c', 'env -i setsid sleep 1000 & exit 0');
      await until(() => gate.left(5, []).some((text) => text.includes('sleep')));
      await until(() => gate.putDown(5, 'kill', []).length === 0);
    });

    /** Starts a daemon that is moved to another control group, as `su` and podman do. */
    async function startMoved(incarnation: number | undefined, name: string): Promise<void> {
      const group = foreignGroup(directory.path);
      const move = group === undefined ? '' : `echo 0 >${group}/cgroup.procs;`;
      const script = `${move} env -i setsid sleep 1000 & exit 0`;
      const cell = opened(gate.makeCell(incarnation, web, name));
      expect(await exitOf(enter(cell, 'sh', '-c', script))).toBe(0);
    }

    test('a daemon that was moved to another control group ends with the gate', async () => {
      gate.open(5);
      await startMoved(5, 'start-1');
      await until(() => gate.left(5, []).some((text) => text.includes('sleep')));
      gate.putDown(5, 'term', []);
      await until(() => gate.putDown(5, 'kill', []).length === 0);
      await until(() => gate.left(5, []).length === 0);
    });

    test('a daemon that su has given new limits ends with the gate', async () => {
      gate.open(5);
      const script = 'prlimit --locks=unlimited setsid sleep 1000 & echo $! >"$0"';
      const pidFile = join(directory.path, 'pid');
      const cell = opened(gate.makeCell(5, web, 'start-1'));
      expect(await exitOf(enter(cell, 'sh', '-c', script, pidFile))).toBe(0);
      const pid = Number(readFileSync(pidFile, 'utf8'));
      await until(() => processStat(pid)?.name === 'sleep');
      expect(gate.left(5, [])).toHaveLength(1);
      await until(() => gate.putDown(5, 'kill', []).length === 0);
    });

    test('the launcher also works where /bin/sh is bash', async () => {
      gate.open(5);
      const [, ...words] = opened(gate.makeCell(5, web, 'start-1')).enter(['true']);
      expect(await exitOf(spawn('bash', ['--posix', ...words]))).toBe(0);
    });

    test('a moved daemon is found for its instance alone, by a later run of the agent too', async () => {
      gate.open(5);
      await startMoved(5, 'start-1');
      const later = make(directory.path);
      const cells = (): readonly Cell[] => [...later.cellsOf(web), later.escaped(web) ?? []].flat();
      await until(() => cells().some((cell) => cell.processes().length > 0));
      expect(later.escaped(instanceId('other'))).toBeUndefined();
      for (const cell of cells()) cell.kill();
      await until(() => cells().every((cell) => cell.remove()));
      expect(later.escaped(web)).toBeUndefined();
    });

    test('a moved daemon of a copy outside the gate ends only with the group of that copy', async () => {
      gate.open(5);
      await startMoved(undefined, 'start-1');
      await until(() => gate.putDown(5, 'kill', []).length === 0);
      const cells = (): readonly Cell[] => [...gate.cellsOf(web), gate.escaped(web) ?? []].flat();
      const running = (): number => cells().flatMap((cell) => cell.processes()).length;
      await until(() => running() === 1);
      const group = gate.sharedGroup(web);
      if (group === undefined) return;
      await until(() => gate.putDown(5, 'kill', [group]).length === 0);
      expect(running()).toBe(0);
    });

    test('a unit that an agent has started ends with the gate, but not once a good stop has left it running', async () => {
      const started = gate.kind === 'control-groups' ? sleepingUnit(directory.path) : undefined;
      if (started === undefined) return;
      const { unit, sleeper, remove } = started;
      gate.open(5);
      const trace = (instance: string): void =>
        writeFileSync(join(directory.path, `operations/e5,${instance},start-1,${unit}`), '');
      for (const instance of [web, 'other']) trace(instance);
      expect(gate.escaped(web)?.processes()).toEqual([sleeper.pid]);
      expect(gate.releaseUnits(web)).toEqual([]);
      expect(gate.escaped(web)).toBeUndefined();
      expect(gate.releaseUnits(instanceId('other'))).toEqual([unit]);
      await until(() => gate.putDown(5, 'kill', []).length === 0);
      expect(sleeper.signalCode).toBeNull();
      trace(web);
      gate.open(5);
      await until(() => gate.putDown(5, 'kill', []).length === 0);
      await until(() => sleeper.signalCode === 'SIGKILL');
      remove();
    });

    test('what may run on many nodes is not touched by putting an incarnation down', async () => {
      gate.open(5);
      const shared = await startSleepers(2, undefined);
      await until(() => gate.putDown(5, 'kill', []).length === 0);
      expect(shared.processes()).toHaveLength(2);
    });

    test('another incarnation is not touched', async () => {
      gate.open(5);
      gate.open(6);
      const cell = await startSleepers(2, 6);
      await until(() => gate.putDown(5, 'kill', []).length === 0);
      expect(cell.processes()).toHaveLength(2);
    });

    test('a later run of the agent finds the cells of an instance', async () => {
      gate.open(5);
      await startSleepers(1, 5);
      const later = make(directory.path);
      expect(later.gates()).toEqual([5]);
      expect(later.instances()).toEqual([web]);
      const [cell] = later.cellsOf(web);
      expect(cell?.name).toBe('start-1');
      expect(cell?.processes()).toHaveLength(1);
    });

    test('the path that shows an open gate goes as soon as it is shut, though processes remain', async () => {
      gate.open(5);
      const path = String(gate.pathWhileOpen(5));
      await startSleepers(1, 5);
      expect(existsSync(path)).toBe(true);
      gate.putDown(5, 'term', []);
      expect(existsSync(path)).toBe(false);
    });
  });
}
