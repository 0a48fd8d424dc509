import { type ChildProcess, spawn } from 'node:child_process';
import { getPriority, setPriority } from 'node:os';

/**
 * A command to be started in a session of its own. `spawn` waits until it has its directory and its program, so neither may be
 * one that a user has named: see `Cell.enter` and `inDirectory`.
 */
export interface Launch {
  readonly argv: readonly [string, ...string[]];
  readonly environment: Readonly<Record<string, string>>;
  /** Open files of this process; to be closed once it has started. */
  readonly stdout: number;
  readonly stderr: number;
}

export type LaunchEnd =
  | { readonly kind: 'exited'; readonly code: number }
  | { readonly kind: 'signalled'; readonly signal: string }
  | { readonly kind: 'not-run'; readonly error: string };

/** The life of a command: it has started, then it has ended. */
export type LaunchNews =
  | { readonly kind: 'started'; readonly pid: number | undefined; readonly tookMs: number }
  | { readonly kind: 'ended'; readonly end: LaunchEnd };

/**
 * Returns when the new process has its program, which takes a while on a busy machine. Not `runProgram`: a service outlives
 * this process, so its output goes to files, and its control group ends it.
 */
export function startCommand(
  launch: Launch,
  report: (news: LaunchNews) => void,
): ChildProcess | undefined {
  const beganMs = performance.now();
  const started = (pid: number | undefined): void =>
    report({ kind: 'started', pid, tookMs: performance.now() - beganMs });
  const notRun = ({ message: error }: Error): void =>
    report({ kind: 'ended', end: { kind: 'not-run', error } });
  let child: ChildProcess;
  try {
    child = spawned(launch);
  } catch (error) {
    // Node throws rare errors (E2BIG, ENOMEM), and reports the others with an event.
    started(undefined);
    notRun(error instanceof Error ? error : new Error(String(error)));
    return undefined;
  }
  started(child.pid);
  child.once('error', notRun);
  child.once('exit', (code, signal) => {
    const end: LaunchEnd =
      code === null ? { kind: 'signalled', signal: String(signal) } : { kind: 'exited', code };
    report({ kind: 'ended', end });
  });
  return child;
}

function spawned({ argv, environment, stdout, stderr }: Launch): ChildProcess {
  const [file, ...others] = argv;
  return spawn(file, others, {
    cwd: '/',
    detached: true,
    env: environment,
    stdio: ['ignore', stdout, stderr],
  });
}

/**
 * Resets a raised priority of this thread, because its children would inherit it: the services of the cluster would run
 * before all others, and a hundred simultaneous starts would block the agent.
 */
export function becomeOrdinary(): void {
  if (getPriority() < 0) setPriority(0);
}

/** The same for the time of one call. */
export function asOrdinary<T>(work: () => T): T {
  const priority = getPriority();
  if (priority >= 0) return work();
  setPriority(0);
  try {
    return work();
  } finally {
    try {
      setPriority(priority);
    } catch {
      // It was inherited, and this process may not raise it: it works all the same.
    }
  }
}
