import { execa } from 'execa';
import { type ProgramEnd, programEnd } from '../../base/program-end.ts';

export interface ProgramOptions {
  /** Written to the standard input. */
  readonly input?: string | Uint8Array;
  /** Added to the environment of this process. */
  readonly env?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** A program that prints more characters is ended. Default: 64 Mi. */
  readonly outputMax?: number;
  /** `latin1` keeps binary output: one character for each byte. */
  readonly encoding?: 'utf8' | 'latin1';
  /** Between SIGTERM and SIGKILL at the time limit. */
  readonly graceMs?: number;
  /** Called with each line of both outputs as it comes, with its end of line. */
  readonly onLine?: (line: string) => void;
  /** The program uses the terminal of this process, as an editor does; its output is not returned. */
  readonly isInteractive?: boolean;
}

const graceDefaultMs = 500;
const outputMaxDefault = 64 << 20;

/**
 * Runs a program to its end, for commands and tools. Never rejects because of what the program does. At its time limit
 * the program is ended with all its child processes.
 *
 * Nodes use `src/runtime/run-program.ts` with the same result: execa would cost the agent 3 MB of memory.
 */
export async function runProgram(
  argv: readonly string[],
  options: ProgramOptions = {},
): Promise<ProgramEnd> {
  const [file = '', ...args] = argv;
  const { input = '', env = {}, timeoutMs = 0, isInteractive = false } = options;
  const running = execa(file, args, {
    ...(isInteractive ? { stdio: 'inherit' } : { input, killDescendants: true }),
    env,
    timeout: timeoutMs,
    forceKillAfterDelay: options.graceMs ?? graceDefaultMs,
    maxBuffer: options.outputMax ?? outputMaxDefault,
    encoding: options.encoding ?? 'utf8',
    stripFinalNewline: false,
    reject: false,
    all: options.onLine !== undefined,
  });
  if (options.onLine !== undefined) {
    for await (const line of running.iterable({ from: 'all', preserveNewlines: true })) {
      options.onLine(String(line));
    }
  }
  const result = await running;
  const { stdout = '', stderr = '', timedOut, isMaxBuffer, exitCode, signal, code } = result;
  const stopped = timedOut ? 'timed-out' : isMaxBuffer ? 'output-limit' : undefined;
  const error = { code, message: result.originalMessage ?? '' };
  return programEnd(argv, { stdout, stderr }, { stopped, timeoutMs, exitCode, signal, error });
}
