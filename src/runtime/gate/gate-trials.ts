/** Tries the protections of the lease where no resource is harmed. Each result is the reason of a failure, or undefined. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { InstanceId } from '../../model/ids.ts';
import { quoted } from '../../model/text/shell-words.ts';
import { KernelError } from '../kernel/libc.ts';
import { PacketSocket } from '../kernel/packet-socket.ts';
import { readMounts } from '../mount-table.ts';
import { standInEnvironment } from '../resources/stand-in-environment.ts';
import { programPath, runProgram } from '../run-program.ts';
import { makeGroup, removeGroup, writeControl } from './control-group.ts';
import type { Gate } from './gate.ts';
import { guardScript } from './guard-script.ts';
import { readText } from './proc.ts';

type Groups = Pick<Gate, 'sharedGroup'>;

/** A guard without a clock waits for ever. */
const GUARD_MS = 10_000;
/** A shell ends with this code or a higher one if it cannot run a program. */
const NOT_EXECUTED = 126;

const hiddenGroups =
  'a sandbox keeps holdfast from the control groups of this host, and the lease has no guard';
/** The user without rights. */
const OTHER_USER = 65_534;

/** Whether systemd has writable control groups, and this process does not. An unprivileged container has none for either. */
function areGroupsHidden(): boolean {
  const has = (pid: number | 'self'): boolean =>
    readMounts(pid).some(({ type, options }) => type === 'cgroup2' && options.startsWith('rw'));
  return has(1) && !has('self');
}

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

/** Control groups do not hold a process that `su` has moved to a login session, so only a signal ends it. */
export async function signalFailure(): Promise<string | undefined> {
  try {
    const stdio = ['pipe', 'ignore', 'ignore'] as const;
    const target = spawn('/bin/sh', ['-c', 'read -r _'], {
      stdio: [...stdio],
      uid: OTHER_USER,
      cwd: '/',
    });
    await once(target, 'spawn');
    try {
      if (target.pid !== undefined) process.kill(target.pid, 0);
      return undefined;
    } catch {
      return 'holdfast may not kill the processes of other users';
    } finally {
      target.stdin?.destroy();
    }
  } catch {
    return undefined; // It cannot start a process of another user either.
  }
}

export function announcementFailure(): string | undefined {
  try {
    new PacketSocket().close();
    return undefined;
  } catch (error) {
    if (!(error instanceof KernelError)) throw error;
    return `holdfast cannot open a packet socket (${error.message})`;
  }
}

/** A shell passes over a command in its PATH that cannot be executed, so nothing else notices that. Rejects if one does not finish. */
export async function commandFailure(directory: string): Promise<string | undefined> {
  // The other commands of Pacemaker are the same program as `pacemakerd`.
  const names = ['systemctl', 'systemd-run', 'pacemakerd'];
  for (const name of readdirSync(directory).filter((it) => names.includes(it))) {
    const path = join(directory, name);
    const env = standInEnvironment(directory, programPath);
    const { kind, exitCode = NOT_EXECUTED } = await runProgram([path, '--version'], { env });
    if (kind === 'timed-out') throw new Error(`${path} does not answer`);
    if (exitCode >= NOT_EXECUTED) return `${path} cannot be executed`;
  }
  return undefined;
}

/** Runs the real script of the guard for a lease that has ended. Rejects if the trial cannot be set up, as with a full directory. */
export async function guardFailure(
  gate: Groups,
  runDirectory: string,
): Promise<string | undefined> {
  const group = trialGroup(gate, 'guard');
  if (group === undefined) return areGroupsHidden() ? hiddenGroups : undefined;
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
