// Not `runProgram`: the command needs a process group of its own, and its guard must outlive this process.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import type { Writable } from 'node:stream';
import { UserError } from '../../../cli/user-error.ts';

/** Starts the command only when its guard runs. The shell ends with 127 or 126 if it cannot be run. */
const gateScript = 'read -r _ <&3 && exec "$@" 3<&-';

/**
 * Each line of its input is the number of seconds for which the process group $1 may still run. When they are over or the input
 * ends, the group gets SIGTERM, and after $2 seconds SIGKILL.
 */
const guardScript = `
trap '' HUP INT QUIT TERM
seconds=$3
while read -r -t "$seconds" seconds; do :; done
kill -TERM -- "-$1" || exit 0
kill -CONT -- "-$1"
sleep "$2" & timer=$!
while kill -0 -- "-$1"; do
  kill -0 "$timer" || { kill -KILL -- "-$1"; exit 0; }
  sleep 0.02
done
kill -KILL "$timer"
exit 0`;

export interface GuardedOptions {
  readonly argv: readonly string[];
  /** Added to the environment. */
  readonly env: Readonly<Record<string, string>>;
  /** Between SIGTERM and SIGKILL. */
  readonly graceMs: number;
  /** The time of `performance.now` at which it gets SIGTERM, unless `allowUntil` names a later one. */
  readonly until: number;
}

/** A command that is ended at a deadline, with all processes of its group, even if this process is killed or stopped. */
export class GuardedCommand {
  /** The exit code of the command, as a shell gives it. */
  readonly exited: Promise<number>;
  /** Resolves when no process of the group runs any more. */
  readonly gone: Promise<void>;
  readonly #group: number;
  readonly #guard: ChildProcess;

  private constructor(command: ChildProcess, group: number, guard: ChildProcess) {
    this.#group = group;
    this.#guard = guard;
    this.exited = new Promise((resolve) =>
      command.once('exit', (code, signal) => resolve(code ?? exitCodeOf(signal ?? 'SIGKILL'))),
    );
    this.gone = new Promise((resolve) =>
      guard.once('exit', (code) => {
        // The guard was killed, and the command must not run without one.
        if (code !== 0) this.signal('SIGKILL');
        resolve();
      }),
    );
  }

  static async start({ argv, env, graceMs, until }: GuardedOptions): Promise<GuardedCommand> {
    const command = spawn('/bin/sh', ['-c', gateScript, 'holdfast lock', ...argv], {
      detached: true,
      stdio: ['inherit', 'inherit', 'inherit', 'pipe'],
      env: { ...process.env, ...env },
    });
    const group = await pidOf(command);
    const gate = (command.stdio[3] as Writable).on('error', () => {});
    const words = [String(group), seconds(graceMs), seconds(until - performance.now())];
    const guard = spawn('bash', ['--norc', '-c', guardScript, 'holdfast-lock-guard', ...words], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
      env: { PATH: `/usr/bin:/bin:${process.env.PATH}` },
    });
    guard.stdin.on('error', () => {});
    const started = new GuardedCommand(command, group, guard);
    try {
      await pidOf(guard);
      if (performance.now() < until) gate.write('\n');
    } finally {
      gate.end();
    }
    return started;
  }

  allowUntil(until: number): void {
    this.#guard.stdin?.write(`${seconds(until - performance.now())}\n`);
  }

  /** Begins to end what still runs. */
  end(): void {
    this.#guard.stdin?.end();
  }

  signal(signal: NodeJS.Signals): void {
    try {
      process.kill(-this.#group, signal);
    } catch {
      // It has ended.
    }
  }
}

export function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

async function pidOf(child: ChildProcess): Promise<number> {
  if (child.pid !== undefined) return child.pid;
  const [error] = await once(child, 'error');
  throw new UserError('unavailable', `cannot start ${child.spawnfile}: ${error}`);
}

/** Never 0, with which `read` would not wait and not read. */
function seconds(ms: number): string {
  return (Math.max(1, ms) / 1000).toFixed(3);
}
