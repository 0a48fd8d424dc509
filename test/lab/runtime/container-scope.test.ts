import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import { ControlGroupGate } from '../../../src/runtime/gate/control-group-gate.ts';
import { Descendants } from '../../../src/runtime/gate/descendants.ts';
import { type Cell, type Gate, gateShutCode } from '../../../src/runtime/gate/gate.ts';
import {
  clearGate,
  foreignGroup,
  gateKinds,
  opened,
  temporaryDirectory,
  until,
} from './support.ts';

const web = instanceId('web');

function enter(cell: Cell, ...argv: string[]): ChildProcess {
  const [file, ...rest] = cell.enter(argv, false);
  return spawn(file, rest, { stdio: 'ignore', detached: true });
}

// Without root there are no control groups.
for (const { kind } of gateKinds().filter((it) => it.kind === 'control groups')) {
  describe(`cells in the scope of containers, with ${kind}`, () => {
    let directory: ReturnType<typeof temporaryDirectory>;
    let scope: string;
    let gate: Gate;

    function gateOfNewProcess(): Gate {
      const descendants = new Descendants(join(directory.path, 'operations'));
      return new ControlGroupGate(join(dirname(scope), 'own'), descendants, scope);
    }

    beforeEach(() => {
      directory = temporaryDirectory();
      scope = foreignGroup(directory.path) ?? '';
      mkdirSync(join(dirname(scope), 'own'));
      gate = gateOfNewProcess();
      gate.open(5);
    });

    afterEach(async () => {
      await clearGate(gate, directory.path);
      directory.remove();
    });

    test('are found by another process, and end with their gate', async () => {
      const cell = opened(gate.makeCell(5, web, 'start-1', true));
      const { pid } = enter(cell, 'sh', '-c', 'trap "" TERM; exec sleep 1000');
      await until(() => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'sleep\n');
      expect(readFileSync(`/proc/${pid}/cgroup`, 'utf8')).toContain(
        '.scope/holdfast/e5/web/start-1',
      );
      const heart = gateOfNewProcess();
      expect(heart.instances()).toEqual([web]);
      expect(heart.cellsOf(web).flatMap((found) => found.processes())).toEqual([pid]);
      expect(heart.putDown(5, 'term', [])).toHaveLength(1);
      await until(() => heart.putDown(5, 'kill', []).length === 0);
      expect(heart.gates()).toEqual([]);
      expect(gate.makeCell(5, web, 'start-2', true)).toBeUndefined();
    });

    test('let nothing in that is made while the gate shuts', async () => {
      const cell = opened(gate.makeCell(5, web, 'start-1', true));
      expect(gate.putDown(5, 'kill', [])).toEqual([]);
      // The agent has seen the gate open, and makes the groups only now.
      mkdirSync(dirname(cell.eventsFile ?? ''), { recursive: true });
      const witness = join(directory.path, 'ran');
      expect(await once(enter(cell, 'touch', witness), 'exit')).toEqual([gateShutCode, null]);
      expect(existsSync(witness)).toBe(false);
    });
  });
}
