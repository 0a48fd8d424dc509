import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { type ProcessFacts, type ProgramEnd, programEnd } from '../base/program-end.ts';
import { limitTimer } from './limit-timer.ts';
import { foreignMount } from './user-paths/mounts.ts';

export interface ProgramOptions {
  /** Written to the standard input: names, values and secrets are in no process list. */
  readonly input?: string;
  /** Variables in addition to the usual ones; only root can read them. */
  readonly env?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** The limit grows while the program is at work (`limitTimer`). Default: only without `timeoutMs`. */
  readonly isPatient?: boolean;
  readonly signal?: AbortSignal;
  /** The program is killed if this process ends (PR_SET_PDEATHSIG). */
  readonly endsWithParent?: boolean;
  /** Gets each piece of both outputs as it arrives. */
  readonly onOutput?: (piece: string) => void;
}

/**
 * Maximum number of characters kept of each output. The program continues, because a fence agent must not fail by being
 * verbose.
 */
const outputMax = 4 << 20;
/** The time from the end of a program until all that it has written is read. */
const lastWordsMs = 100;
/** Between SIGTERM and SIGKILL. */
const graceMs = 500;
/** A busy host may need seconds to start a program. */
const timeoutDefaultMs = 5000;
export const programPath = '/usr/sbin:/usr/bin:/sbin:/bin';
const environment = { PATH: programPath, LANG: 'C.UTF-8', HOME: '/root' };

/**
 * Runs a program to its end on a node, in a process group of its own, which is ended as a whole at the time limit. Never
 * rejects, and returns in time even if the program hangs in the kernel (a dead file server).
 *
 * It has the result of `for-commands/run-program.ts`, without execa: that would cost the agent 3 MB of memory.
 */
export async function runProgram(
  argv: readonly string[],
  options: ProgramOptions = {},
): Promise<ProgramEnd> {
  const {
    timeoutMs = timeoutDefaultMs,
    signal,
    isPatient = options.timeoutMs === undefined,
  } = options;
  const output = { stdout: '', stderr: '' };
  let child: ChildProcess;
  try {
    child = started(argv, options);
  } catch (error) {
    return programEnd(argv, output, { error: error as Error }); // Such as ENOMEM and E2BIG.
  }
  let isOver = false;
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]?.setEncoding('utf8').on('data', (piece: string) => {
      if (!isOver && output[name].length < outputMax) output[name] += piece;
      options.onOutput?.(piece);
    });
  }
  const { promise, resolve } = Promise.withResolvers<ProcessFacts>();
  const stop = (stopped: 'timed-out' | 'cancelled'): void => {
    signalGroup(child.pid, 'SIGTERM');
    setTimeout(() => signalGroup(child.pid, 'SIGKILL'), graceMs);
    resolve({ stopped, timeoutMs });
  };
  const cancelTimer = limitTimer(child.pid, timeoutMs, isPatient, () => stop('timed-out'));
  const cancel = (): void => stop('cancelled');
  signal?.addEventListener('abort', cancel);
  if (signal?.aborted) cancel();
  child.once('error', (error) => resolve({ error }));
  const exited = (exitCode: number | null, by: string | null): void =>
    resolve({ exitCode, signal: by });
  // Its background processes may hold the output open for long: that is not waited for.
  // Timers run before pipes are read, immediates after it: all that it has written by now is read.
  child.once('exit', (...end) => setTimeout(() => setImmediate(() => exited(...end)), lastWordsMs));
  child.once('close', exited);
  const facts = await promise;
  isOver = true;
  cancelTimer();
  signal?.removeEventListener('abort', cancel);
  return programEnd(argv, output, facts);
}

/** The same while this process waits: for what must be done before anything else happens. */
export function runProgramSync(
  argv: readonly string[],
  timeoutMs: number = timeoutDefaultMs,
): ProgramEnd {
  const [file = '', ...args] = argv;
  const options = { timeout: timeoutMs, encoding: 'utf8' } as const;
  const { stdout, stderr, status, signal, error } = spawnSync(file, args, options);
  const isLate = error !== undefined && 'code' in error && error.code === 'ETIMEDOUT';
  const facts = { stopped: isLate ? 'timed-out' : undefined, timeoutMs, error } as const;
  const output = { stdout: stdout ?? '', stderr: stderr ?? '' };
  return programEnd(argv, output, { ...facts, exitCode: status, signal });
}

function started(argv: readonly string[], options: ProgramOptions): ChildProcess {
  const { input = '', env, endsWithParent = false } = options;
  const words = endsWithParent ? ['setpriv', '--pdeathsig', 'KILL', ...argv] : argv;
  const [program = ''] = words;
  // `spawn` returns only when it has found the program, which may be on a mount that hangs.
  const mayHang = program.includes('/')
    ? foreignMount(program) !== undefined
    : env?.PATH !== undefined;
  const [file = '', ...args] = mayHang ? ['/usr/bin/env', '--', ...words] : words;
  const child = spawn(file, args, {
    cwd: '/',
    detached: true,
    env: { ...environment, ...env },
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  child.stdin?.on('error', () => {}); // A program need not read all.
  child.stdin?.end(input);
  return child;
}

function signalGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // It has ended.
  }
}
