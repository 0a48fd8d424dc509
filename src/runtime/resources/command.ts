import { closeSync, fstatSync, openSync, readSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { type Cell, gateShutCode, gateShutText } from '../gate/gate.ts';
import { processStat, signalProcess } from '../gate/proc.ts';
import { limitTimer } from '../limit-timer.ts';
import { UserPaths } from '../user-paths/user-paths.ts';
import type { Launched, Launcher } from './launcher.ts';
import { notExecutedCodes, programTrouble } from './program-trouble.ts';
import { asUser, type RunAs } from './service-command.ts';
import type { LaunchEnd } from './start-command.ts';

/** One command to be run in a cell of a gate. */
export interface Command {
  readonly launcher: Launcher;
  readonly cell: Cell;
  readonly argv: readonly string[];
  /** Default: the user of this process. */
  readonly runAs?: RunAs | undefined;
  /** False: what it starts must not inherit a login id. */
  readonly isMarked?: boolean;
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** As for `limitTimer`. Not for the time limits of a configuration. */
  readonly isPatient?: boolean;
  /** Between SIGTERM and SIGKILL after the timeout. */
  readonly graceMs?: number;
  readonly signal?: AbortSignal;
  /** Directory for the output while it runs, in memory (`/run`). */
  readonly outputDirectory: string;
  readonly stdoutBytesMax?: number;
}

export type CommandEnd =
  | LaunchEnd
  /** `cause`: its program is on a mount that hangs. */
  | { readonly kind: 'timed-out'; readonly cause?: string | undefined }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'gate-shut' };

export interface CommandOutcome {
  readonly end: CommandEnd;
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: number;
}

const outputBytesMax = 16 * 1024;
/** Time for the question why a command has not run. */
const explainMs = 500;
const graceMsDefault = 500;
/** Interval for checks of killed processes. */
const killPollMs = 20;
const killPollsMax = 50;

/**
 * Runs a command in its own session inside its cell. What it leaves running stays (the service that
 * an agent starts); its output goes to files, not pipes, so that a service that inherits them
 * survives a restart of this process.
 */
export async function runCommand(command: Command): Promise<CommandOutcome> {
  const begun = performance.now();
  const output = new OutputFiles(join(command.outputDirectory, command.cell.fileName));
  try {
    const launched = await command.launcher.launch({
      argv: command.cell.enter(asUser(command.runAs, command.argv), command.isMarked),
      environment: command.environment,
      stdout: output.stdout,
      stderr: output.stderr,
    });
    const end = await explained(await waitForEnd(launched, command), command);
    const stdout = output.readStdout(command.stdoutBytesMax ?? outputBytesMax);
    // Without a program, only the shell that enters the cell has written something.
    const stderr = end.kind === 'not-run' ? '' : output.readStderr();
    const shut =
      end.kind === 'exited' && end.code === gateShutCode && stderr.includes(gateShutText);
    const durationMs = Math.round(performance.now() - begun);
    return { end: shut ? { kind: 'gate-shut' } : end, stdout, stderr, durationMs };
  } finally {
    output.close();
    if (command.cell.remove()) output.remove();
  }
}

/** The end of a command whose program could not be executed says why. */
async function explained(end: CommandEnd, command: Command): Promise<CommandEnd> {
  const isUnexecuted = end.kind === 'exited' && notExecutedCodes.includes(end.code);
  if (!isUnexecuted && end.kind !== 'timed-out') return end;
  const [program = ''] = command.argv;
  try {
    const error = await programTrouble(
      program,
      { path: command.environment.PATH },
      new UserPaths(explainMs),
    );
    return error === undefined || !isUnexecuted ? end : { kind: 'not-run', error };
  } catch (error) {
    return isUnexecuted ? end : { kind: 'timed-out', cause: (error as Error).message };
  }
}

async function waitForEnd({ pid, ended }: Launched, command: Command): Promise<CommandEnd> {
  const { promise: stopped, resolve: stop } = Promise.withResolvers<CommandEnd>();
  const late = (): void => stop({ kind: 'timed-out' });
  const cancelTimer = limitTimer(pid, command.timeoutMs, command.isPatient === true, late);
  const cancel = (): void => stop({ kind: 'cancelled' });
  command.signal?.addEventListener('abort', cancel);
  if (command.signal?.aborted) cancel();
  const end = await Promise.race([ended, stopped]);
  cancelTimer();
  command.signal?.removeEventListener('abort', cancel);
  if ((end.kind === 'timed-out' || end.kind === 'cancelled') && pid !== undefined) {
    await endSession(command.cell, pid, command.graceMs ?? graceMsDefault);
  }
  return end;
}

/**
 * Ends the operation's own session and process group: SIGTERM, then SIGKILL. Daemons that it has
 * started have sessions of their own and stay, for the stop operation to end them properly.
 */
async function endSession(cell: Cell, session: number, graceMs: number): Promise<void> {
  const members = (): number[] =>
    cell.processes().filter((pid) => processStat(pid)?.session === session);
  for (const pid of members()) signalProcess(pid, 'SIGTERM');
  const patienceUntil = performance.now() + graceMs;
  while (members().length > 0 && performance.now() < patienceUntil) await pause(killPollMs);
  for (let i = 0; i < killPollsMax && members().length > 0; i += 1) {
    for (const pid of members()) signalProcess(pid, 'SIGKILL');
    await pause(killPollMs);
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/**
 * Limits the output of processes that still run in a cell, because it is in memory. Deletes its files when the cell is
 * empty.
 */
export function tidyOutput(outputDirectory: string, cell: Cell, isGone: boolean): void {
  for (const ending of outputEndings) {
    const path = join(outputDirectory, `${cell.fileName}${ending}`);
    if (isGone) rmSync(path, { force: true });
    else if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) > keptBytesMax)
      truncateSync(path);
  }
}

const outputEndings = ['.out', '.err'] as const;
const keptBytesMax = 1024 * 1024;

class OutputFiles {
  readonly stdout: number;
  readonly stderr: number;
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
    this.stdout = openSync(`${path}.out`, 'ax+', 0o600);
    this.stderr = openSync(`${path}.err`, 'ax+', 0o600);
  }

  /** The beginning, because it is data. */
  readStdout(bytesMax: number): string {
    return readBytes(this.stdout, 0, bytesMax);
  }

  /** The end, because the last lines name the error. */
  readStderr(): string {
    return readBytes(this.stderr, fstatSync(this.stderr).size - outputBytesMax, outputBytesMax);
  }

  close(): void {
    closeSync(this.stdout);
    closeSync(this.stderr);
  }

  remove(): void {
    rmSync(`${this.#path}.out`, { force: true });
    rmSync(`${this.#path}.err`, { force: true });
  }
}

function readBytes(file: number, from: number, bytesMax: number): string {
  const buffer = Buffer.alloc(Math.min(bytesMax, Math.max(0, fstatSync(file).size)));
  const length = readSync(file, buffer, 0, buffer.length, Math.max(0, from));
  return buffer.toString('utf8', 0, length);
}

/** The reason that an OCF agent gave for its answer. */
export function exitReason(stderr: string): string | undefined {
  return linesOf(stderr)
    .findLast((line) => line.startsWith(reasonPrefix))
    ?.slice(reasonPrefix.length);
}

/** The most useful line: the agent's own reason, else its last error, else its last line. */
export function reasonLine(text: string): string | undefined {
  const lines = linesOf(text);
  return exitReason(text) ?? lines.findLast((line) => line.startsWith('ERROR')) ?? lines.at(-1);
}

/** The lines that say something, without control characters and of bounded length. */
export function linesOf(text: string): string[] {
  return text
    .split('\n')
    .map((line) =>
      line.replace(controlCharacters, '').trim().slice(0, lineLengthMax).toWellFormed(),
    )
    .filter((line) => line !== '');
}

const reasonPrefix = 'ocf-exit-reason:';
const lineLengthMax = 300;
const controlCharacters = /\p{Cc}\[[0-9;]*m|\p{Cc}/gu;
