/** Tries the freezer and the guard on a control group that no resource uses. Each result is the reason of a failure, or undefined. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { InstanceId } from '../../model/ids.ts';
import { quoted } from '../../model/text/shell-words.ts';
import { programPath, runProgram } from '../run-program.ts';
import { makeGroup, removeGroup, writeControl } from './control-group.ts';
import type { Gate } from './gate.ts';
import { guardScript } from './guard-script.ts';
import { readText } from './proc.ts';

type Groups = Pick<Gate, 'sharedGroup'>;

/** A guard without a clock waits for ever. */
const GUARD_MS = 10_000;

/** Undefined without control groups, which is reported by itself. No resource has a name with a dot at its start. */
function trialGroup(gate: Groups, name: string): string | undefined {
  return gate.sharedGroup(`.${name}` as InstanceId);
}

export function freezerFailure(gate: Groups): string | undefined {
  const group = trialGroup(gate, 'freezer');
  if (group === undefined) return undefined;
  try {
    makeGroup(group);
    const isFrozen =
      writeControl(group, 'cgroup.freeze', '1') &&
      readText(join(group, 'cgroup.events'))?.includes('frozen 1');
    return isFrozen ? undefined : 'this host cannot freeze a control group';
  } catch {
    return 'this host cannot make a control group';
  } finally {
    removeGroup(group);
  }
}

/** Runs the real script of the guard for a lease that has ended. Rejects if the trial cannot be set up, as with a full directory. */
export async function guardFailure(
  gate: Groups,
  runDirectory: string,
): Promise<string | undefined> {
  const group = trialGroup(gate, 'guard');
  if (group === undefined) return undefined;
  const directory = join(runDirectory, 'trial');
  makeGroup(group);
  // It ends by itself when its input is closed, also if this process dies.
  const target = spawn('/bin/sh', ['-c', 'read -r _'], { stdio: ['pipe', 'ignore', 'ignore'] });
  const ended = once(target, 'exit');
  try {
    await Promise.race([once(target, 'spawn'), ended]);
    if (!writeControl(group, 'cgroup.procs', `${target.pid}`))
      return 'this host cannot move a process into a control group';
    const env = prepareGuard(directory, group);
    const argv = ['/bin/sh', '-c', 'eval "$script"', 'trial'];
    await runProgram(argv, { env, timeoutMs: GUARD_MS, isPatient: true });
    target.stdin.destroy();
    const [, signal] = await ended;
    if (signal === 'SIGKILL') return undefined;
    return 'the guard of the lease has failed to stop a process in a trial';
  } finally {
    target.stdin.destroy();
    await ended.catch(() => {});
    removeGroup(group);
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Writes the files of the guard, and returns its environment. That names no way to reset the host. */
function prepareGuard(directory: string, group: string): Record<string, string> {
  const files = ['plan', 'times', 'memory', 'acted', 'overtook', 'note'];
  const plan = `open=${quoted(join(group, 'open'))} gate_groups=${quoted(group)} self_stop_ms=500 late_ms=0`;
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileSync(join(directory, 'plan'), `${plan}\nstop_gate "$normal_at" &\n`);
  // The child that watches a living heart finds no second line, and so stays out of it.
  writeFileSync(join(directory, 'times'), '0 -1\n');
  return {
    PATH: `${process.env.PATH ?? programPath}:${programPath}`,
    script: guardScript,
    ...Object.fromEntries(files.map((name) => [name, join(directory, name)])),
  };
}
