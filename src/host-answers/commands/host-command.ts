import { type ChildProcess, spawn } from 'node:child_process';
import { getPriority, setPriority } from 'node:os';
import { type HostCommandEnd, type HostCommandState, programOf } from '../../api/host-commands.ts';
import { BoundedOutput } from '../../base/bounded-output.ts';
import type { Cell } from '../../runtime/gate/gate.ts';
import { signalProcess } from '../../runtime/gate/proc.ts';
import { notExecutedCodes, programTrouble } from '../../runtime/resources/program-trouble.ts';
import { programPath } from '../../runtime/run-program.ts';
import { longTimer } from '../../runtime/time/long-timer.ts';

export interface HostCommandOptions {
  readonly argv: readonly string[];
  readonly timeoutMs: number | undefined;
  /** The control group in which it runs, outside those of the agent and of all resources. */
  readonly cell: Cell;
  readonly environment: Readonly<Record<string, string>>;
}

/** Characters of the output that are kept. */
const HEAD_MAX = 64_000;
const TAIL_MAX = 192_000;
/** The time from the end of the command until all that it has written is read. */
const LAST_WORDS_MS = 100;
/** Between SIGTERM and SIGKILL. */
const GRACE_MS = 2000;
const KILL_POLL_MS = 20;
/** A process that hangs in the kernel is not waited for. */
const KILL_MAX_MS = 2000;

/**
 * A command of an administrator, in a session and a control group of its own. All processes that it has started end with
 * it. Not `runProgram`, because its output is followed while it runs, and because processes may have left its group.
 */
export class HostCommand {
  readonly #cell: Cell;
  readonly #child: ChildProcess;
  #output = new BoundedOutput(HEAD_MAX, TAIL_MAX);
  readonly #begunMs = performance.now();
  readonly #ended = Promise.withResolvers<void>();
  readonly #cancelTimer: (() => void) | undefined;
  /** Set once it is being ended from outside. */
  #cause: 'timed-out' | 'interrupted' | 'abandoned' | undefined;
  #state: Extract<HostCommandState, { readonly kind: 'ended' }> | undefined;

  constructor({ argv, timeoutMs, cell, environment }: HostCommandOptions) {
    this.#cell = cell;
    const [file, ...args] = cell.enter(programOf(argv), false);
    const env = { PATH: programPath, LANG: 'C.UTF-8', HOME: '/root', ...environment };
    const child = spawn(file, args, {
      cwd: '/',
      detached: true,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child;
    becomeOrdinary(child.pid);
    child.stdout?.setEncoding('utf8').on('data', (text: string) => this.#output.add(text));
    child.stderr?.setEncoding('utf8').on('data', (text: string) => this.#output.add(text, true));
    const closed = new Promise<void>((resolve) => child.once('close', () => resolve()));
    child.once('error', ({ message }) => void this.#finish({ kind: 'not-run', reason: message }));
    child.once('exit', (code, signal) => {
      const end: HostCommandEnd =
        code === null ? { kind: 'signalled', signal: String(signal) } : { kind: 'exited', code };
      void Promise.race([closed, pause(LAST_WORDS_MS)])
        .then(() => this.#explain(code, programOf(argv), env.PATH))
        .then(() => this.#finish(end));
    });
    if (timeoutMs !== undefined)
      this.#cancelTimer = longTimer(timeoutMs, () => this.end('timed-out'));
  }

  get state(): HostCommandState {
    return this.#state ?? { kind: 'running', lastLine: this.#output.lastLine };
  }

  /** The command's state, once it has ended or this time is over. */
  async stateAfter(waitMs: number): Promise<HostCommandState> {
    const { promise: late, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, waitMs);
    await Promise.race([this.#ended.promise, late]);
    clearTimeout(timer);
    return this.state;
  }

  /** Ends it and all that it has started: by SIGTERM, and a moment later by SIGKILL. */
  end(cause: 'timed-out' | 'interrupted' | 'abandoned'): void {
    if (this.#state !== undefined || this.#cause !== undefined) return;
    this.#cause = cause;
    this.#signal('SIGTERM');
    setTimeout(() => {
      if (this.#state === undefined) this.kill();
    }, GRACE_MS);
  }

  kill(): void {
    this.#signal('SIGKILL');
    this.#cell.kill();
  }

  #signal(signal: NodeJS.Signals): void {
    const { pid } = this.#child;
    // `su` may have moved processes into a control group of logind; they are still in the process group.
    if (pid !== undefined) signalGroup(pid, signal);
    for (const inside of this.#cell.processes()) signalProcess(inside, signal);
  }

  /** If the program could not be executed, the output is a message of the script that enters the control group. */
  async #explain(
    code: number | null,
    [program = '']: readonly string[],
    path: string,
  ): Promise<void> {
    if (code === null || !notExecutedCodes.includes(code)) return;
    const trouble = await programTrouble(program, { path }).catch(() => undefined);
    if (trouble === undefined) return;
    this.#output = new BoundedOutput(HEAD_MAX, TAIL_MAX);
    this.#output.add(`${trouble}\n`, true);
  }

  async #finish(end: HostCommandEnd): Promise<void> {
    this.#cancelTimer?.();
    const durationMs = Math.round(performance.now() - this.#begunMs);
    const until = performance.now() + KILL_MAX_MS;
    while (!this.#cell.remove() && performance.now() < until) {
      this.kill();
      await pause(KILL_POLL_MS);
    }
    const cause: HostCommandEnd | undefined =
      this.#cause === undefined ? undefined : { kind: this.#cause };
    this.#state ??= {
      kind: 'ended',
      end: cause ?? end,
      output: this.#output.kept,
      durationMs,
    };
    this.#ended.resolve();
  }
}

/** The agent has a raised priority, which its children inherit. */
function becomeOrdinary(pid: number | undefined): void {
  try {
    if (pid !== undefined && getPriority() < 0) setPriority(pid, 0);
  } catch {
    // It has ended already.
  }
}

function signalGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // No process of it is left.
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
