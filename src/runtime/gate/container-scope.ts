import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import { SCOPE_LEVEL } from '../../model/levels.ts';
import type { Operation } from '../../model/operation.ts';
import { journal } from '../journal.ts';
import { programPath } from '../run-program.ts';
import {
  controllersOf,
  enableControllers,
  isPopulated,
  makeGroup,
  writeControl,
} from './control-group.ts';
import type { Cell, Gate } from './gate.ts';
import { inNewScope } from './new-scope.ts';

const holderName = 'holder';
const scopeMs = 5000;
const pollMs = 5;
const triesMax = 3;
const againMs = 100;

/** The process that keeps the scope from ending while it has no container. It ends with this process. */
let holder: Promise<ChildProcess | undefined> | undefined;

/**
 * A cell for an operation that starts a container, with all controllers that this host delegates (ADR 118). Undefined where
 * the gate is shut.
 */
export async function makeContainerCell(
  gate: Gate,
  number: GateNumber | undefined,
  operation: Operation,
): Promise<Cell | undefined> {
  const isInScope = await holdContainerScope(gate, operation);
  const cell = gate.makeCell(number, operation.instance, `start-${operation.id}`, isInScope);
  if (cell?.eventsFile === undefined) return cell;
  // From the root of the gates down to the instance. The runtime of the container does the same for the cell.
  for (const up of ['../../../..', '../../..', '../..']) {
    enableControllers(join(cell.eventsFile, up));
  }
  return cell;
}

/** The controllers that work in a cell. */
export function controllersIn({ eventsFile }: Cell): readonly string[] {
  return eventsFile === undefined ? [] : controllersOf(dirname(eventsFile));
}

/** Has systemd make the scope for containers, unless it exists. False: their cells lie among the others. */
export async function holdContainerScope(
  { containerScope }: Gate,
  { level = 1 }: Operation,
): Promise<boolean> {
  if (containerScope === undefined || level < SCOPE_LEVEL) return false;
  const asked = holder;
  if (isRunning(await asked)) return true;
  if (holder === asked) holder = startHolder(containerScope);
  return isRunning(await holder);
}

/** Tries again because the scope of an earlier agent may just be ending, and then can be neither entered nor made. */
async function startHolder(scope: string): Promise<ChildProcess | undefined> {
  const until = performance.now() + scopeMs;
  for (let tries = 1; ; tries += 1) {
    const started = await tryHolder(scope, until).catch(String);
    if (typeof started !== 'string') return started;
    if (tries === triesMax || performance.now() > until) {
      const name = basename(scope);
      journal('warning', `agent: ${name} cannot be made, so limits cannot be set: ${started}`);
      return undefined;
    }
    await pause(againMs);
  }
}

/** @returns the process, or why there is none */
async function tryHolder(scope: string, until: number): Promise<ChildProcess | string> {
  // After a restart of the agent the containers have kept the scope.
  const isNew = !isPopulated(scope);
  const [program = '', ...args] = [...(isNew ? inContainerScope(scope) : []), 'cat'];
  const env = { PATH: programPath };
  const child = spawn(program, args, { env, cwd: '/', stdio: ['pipe', 'ignore', 'pipe'] });
  let trouble = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    trouble += text;
  });
  child.on('error', ({ message }) => {
    trouble = message;
  });
  for (const handle of [child, child.stdin as Socket, child.stderr as Socket]) handle.unref();
  const isAwaited = (): boolean => isNew && isRunning(child) && !isPopulated(scope);
  while (isAwaited() && performance.now() < until) await pause(pollMs);
  // A group that passes controllers on can have no process itself.
  const leaf = join(scope, holderName);
  if (isRunning(child) && makeGroup(leaf) && writeControl(leaf, 'cgroup.procs', `${child.pid}`)) {
    enableControllers(scope);
    return child;
  }
  child.kill('SIGKILL');
  return trouble.trim() || 'systemd does not answer';
}

function inContainerScope(scope: string): readonly string[] {
  // At a shutdown the node moves its containers away before systemd ends the scope.
  const order = `Before=${basename(scope).replace(/-containers\.scope$/, '.service')}`;
  return inNewScope(scope, 'containers of this node', ['TasksMax=infinity', order]);
}

function isRunning(child: ChildProcess | undefined): boolean {
  return child?.pid !== undefined && child.exitCode === null && child.signalCode === null;
}
