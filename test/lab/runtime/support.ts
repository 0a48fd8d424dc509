import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { findControlGroupRoot } from '../../../src/runtime/gate/control-group.ts';
import { ControlGroupGate } from '../../../src/runtime/gate/control-group-gate.ts';
import { Descendants } from '../../../src/runtime/gate/descendants.ts';
import type { Cell, Gate } from '../../../src/runtime/gate/gate.ts';
import { MarkerGate } from '../../../src/runtime/gate/marker-gate.ts';
import { removeScratch } from '../../remove-scratch.ts';

/** Waits until something holds, looking every few milliseconds. @returns ms waited */
export async function until(holds: () => boolean, timeoutMs: number = 20_000): Promise<number> {
  const begun = performance.now();
  while (!holds()) {
    if (performance.now() - begun > timeoutMs)
      throw new Error(`not within ${timeoutMs} ms: ${holds}`);
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
  return performance.now() - begun;
}

export function temporaryDirectory(): { readonly path: string; readonly remove: () => void } {
  const path = mkdtempSync(join(tmpdir(), 'holdfast-test-'));
  return { path, remove: () => removeScratch(path) };
}

/** The kinds of gate that can be had here, each made again below a directory of its own. */
export function gateKinds(): {
  readonly kind: string;
  readonly make: (directory: string) => Gate;
}[] {
  const marker = {
    kind: 'marked processes',
    make: (path: string) =>
      new MarkerGate(join(path, 'gate'), new Descendants(join(path, 'operations'))),
  };
  const root = findControlGroupRoot(process.env);
  if (root === undefined) return [marker];
  const groups = (path: string): Gate => {
    const own = findControlGroupRoot({
      HOLDFAST_CGROUP_ROOT: join(root, path.replaceAll('/', '-')),
    });
    if (own === undefined) throw new Error('no control groups');
    return new ControlGroupGate(own, new Descendants(join(path, 'operations')));
  };
  return [{ kind: 'control groups', make: groups }, marker];
}

/** Ends everything in the gates and removes them, as far as they are control groups. */
export async function clearGate(gate: Gate, directory: string): Promise<void> {
  for (const instance of gate.instances()) {
    for (const cell of gate.cellsOf(instance)) {
      await until(() => {
        cell.kill();
        return cell.remove();
      });
    }
  }
  for (const one of gate.gates()) {
    await until(() => gate.putDown(one, 'kill', []).length === 0);
  }
  const root = findControlGroupRoot(process.env);
  if (gate.kind !== 'control-groups' || root === undefined) return;
  const path = join(root, directory.replaceAll('/', '-'));
  execFileSync('find', [path, '-depth', '-type', 'd', '-exec', 'rmdir', '{}', ';']);
}

/** A control group beside the gates, as logind makes one for each session; undefined where there are none. */
export function foreignGroup(directory: string): string | undefined {
  const root = findControlGroupRoot(process.env);
  if (root === undefined) return undefined;
  const path = join(root, directory.replaceAll('/', '-'), 'session-1.scope');
  return findControlGroupRoot({ HOLDFAST_CGROUP_ROOT: path });
}

/** A process in a control group as systemd makes one for a unit; undefined where there are none. */
export function sleepingUnit(directory: string):
  | {
      readonly unit: string;
      readonly sleeper: ChildProcess;
      /** Once it has ended. */
      readonly remove: () => void;
    }
  | undefined {
  const session = foreignGroup(directory);
  if (session === undefined) return undefined;
  const unit = `shared-${process.pid}.service`;
  const group = join(dirname(session), unit);
  mkdirSync(group);
  const sleeper = spawn('sleep', ['1000'], { stdio: 'ignore' });
  writeFileSync(join(group, 'cgroup.procs'), String(sleeper.pid));
  return { unit, sleeper, remove: () => rmdirSync(group) };
}

/** The cell, which must be there. */
export function opened(cell: Cell | undefined): Cell {
  if (cell === undefined) throw new Error('the gate is shut');
  return cell;
}
