import {
  closeSync,
  mkdirSync,
  openSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { ReadyCheck } from '../../model/health/ready-check.ts';
import type { InstanceId } from '../../model/ids.ts';
import { gateOf } from '../../model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { instanceProblem } from '../checks/instance-check.ts';
import { type Cell, type Gate, gateShutCode, gateShutText } from '../gate/gate.ts';
import {
  ageMs,
  describeProcess,
  hasEnded,
  isAlive,
  processStat,
  readText,
  signalProcess,
} from '../gate/proc.ts';
import { isDirectory, UserPaths } from '../user-paths/user-paths.ts';
import { pause, reasonLine } from './command.ts';
import {
  causeInJournal,
  causeLine,
  causeOfDeath,
  lastWordsMs,
  sinceArgument,
  soon,
} from './last-words.ts';
import type { Launched, Launcher } from './launcher.ts';
import { type ProcessParameters, readProcessParameters } from './process-parameters.ts';
import { programTrouble } from './program-trouble.ts';
import { leaseEnded, ocf, result } from './result.ts';
import {
  inDirectory,
  isPreparing,
  journalName,
  lookUpUser,
  type RunAs,
  serviceCommand,
  servicePath,
  userVariables,
} from './service-command.ts';
import type { LaunchEnd } from './start-command.ts';

export interface ProcessOptions {
  readonly gate: Gate;
  readonly launcher: Launcher;
  /** Contains the records of started processes, until the next boot. */
  readonly recordDirectory: string;
  readonly outputDirectory: string;
}

/** The main process of an instance, recorded so that a restarted agent finds it. */
interface ProcessRecord {
  readonly pid: number;
  readonly startTime: number;
}

const pollMs = 10;
const readyPollMs = 25;
/** Time for the first ready checks of a start. Later ones get more, so that a slow check can succeed. */
const readyTryMs = 2_000;
const logBytesMax = 1024 * 1024;
/** Share of the stop timeout that the process has to end by itself before it is killed. */
const politeShare = 0.8;

/**
 * The class `process`: a command line that holdfast starts and supervises. It runs in its own
 * session inside its cell and outlives this process; the next run of the agent finds it by process
 * id and start time.
 */
export class Processes {
  readonly #options: ProcessOptions;
  /** The main processes that this agent has started, until their stop. */
  readonly #launched = new Map<InstanceId, Launched>();

  constructor(options: ProcessOptions) {
    this.#options = options;
    mkdirSync(options.recordDirectory, { recursive: true, mode: 0o700 });
  }

  async perform(operation: Operation, signal?: AbortSignal): Promise<OperationResult> {
    const begun = performance.now();
    const [exitCode, reason, status, data] = await this.#answer(operation, signal);
    return {
      ...result(status ?? 'done', exitCode, reason, performance.now() - begun),
      ...(data && { data }),
    };
  }

  mainProcess(instance: InstanceId): number | undefined {
    const record = this.#readRecord(instance);
    return record !== undefined && isAlive(record.pid, record.startTime) ? record.pid : undefined;
  }

  /** Resolves when a main process ends; undefined if an earlier agent has started it. */
  endOf(instance: InstanceId): Promise<LaunchEnd> | undefined {
    return this.#launched.get(instance)?.ended;
  }

  /**
   * How the main process has died, and its last words, as the end of a sentence; empty if neither is known. A process
   * that was killed from outside has no last words, so its recovery does not wait for them.
   */
  async deathText(instance: InstanceId): Promise<string> {
    const record = this.#readRecord(instance);
    if (record === undefined) return '';
    const end = await soon(this.endOf(instance));
    const how = end === undefined || end.kind === 'not-run' ? '' : `, ${endWords(end)}`;
    if (end?.kind === 'signalled' && ['SIGKILL', 'SIGTERM'].includes(end.signal)) return how;
    const name = journalName(instance);
    const words =
      name === undefined
        ? this.#causeInFile(instance, Date.now() - lastWordsMs)
        : await causeOfDeath(`SYSLOG_IDENTIFIER=${name}`, Date.now() - ageMs(record));
    return words === undefined ? how : `${how}; it wrote: ${words}`;
  }

  async #answer(operation: Operation, signal: AbortSignal | undefined): Promise<Answer> {
    const parameters = readProcessParameters(operation.parameters);
    switch (operation.action) {
      case 'start':
        if (typeof parameters === 'string') return unstarted(ocf.notConfigured, parameters);
        return await this.#start(operation, parameters, signal);
      case 'stop': {
        const stopSignal = typeof parameters === 'string' ? 'SIGTERM' : parameters.stopSignal;
        return await this.#stop(operation, stopSignal, signal);
      }
      case 'monitor':
        if (typeof parameters === 'string') return [ocf.notConfigured, parameters];
        return await this.#monitor(operation, parameters, signal);
      case 'validate-all':
        return typeof parameters === 'string' ? [ocf.notConfigured, parameters] : [ocf.ok, 'valid'];
      default:
        return [ocf.unimplemented, `class process has no operation ${operation.action}`];
    }
  }

  async #start(
    operation: Operation,
    parameters: ProcessParameters,
    signal: AbortSignal | undefined,
  ): Promise<Answer> {
    const { instance } = operation;
    const running = this.mainProcess(instance);
    if (running !== undefined) return [ocf.ok, `${describeProcess(running)} runs already`];
    const runAs = parameters.user === undefined ? undefined : await lookUpUser(parameters.user);
    if (typeof runAs === 'string') return unstarted(ocf.notConfigured, runAs);
    const paths = new UserPaths(operation.timeoutMs, signal);
    if (!isDirectory(await paths.stat(parameters.directory))) {
      return unstarted(ocf.notConfigured, `there is no directory ${parameters.directory}`);
    }
    // On a busy host the launcher may find that out only after the start has counted as done.
    const trouble = await troubleOf(parameters, paths);
    if (trouble !== undefined) return unstarted(ocf.error, trouble);
    await this.#endLeftovers(instance);
    const { gate } = this.#options;
    const cell = gate.makeCell(gateOf(operation), instance, `start-${operation.id}`);
    if (cell === undefined) return [ocf.error, leaseEnded, 'refused'];
    const sinceMs = Date.now();
    const { pid, ended } = await this.#spawn(instance, cell, parameters, runAs);
    const record = pid === undefined ? undefined : recordOf(pid);
    if (record !== undefined) this.#writeRecord(instance, record);
    this.#launched.set(instance, { pid, ended });
    const until = performance.now() + operation.timeoutMs;
    const early = await this.#waitReady(
      operation,
      parameters,
      { pid, ended: ended.then(endWords) },
      until,
      signal,
    );
    if (early === undefined) return [ocf.ok, `process ${pid} runs`];
    if (early.kind === 'aborted') return [ocf.error, 'cancelled', 'cancelled'];
    if (early.kind === 'ended') {
      cell.remove();
      this.#removeRecord(instance);
      return await this.#failedStart(instance, parameters, early.how, sinceMs);
    }
    const words = await this.#lastWords(instance, sinceMs);
    const wrote = words === undefined ? '' : `; it wrote: ${words}`;
    const why = `not ready within ${operation.timeoutMs / 1000} s: ${early.last}${wrote}`;
    return [ocf.error, why, 'timed-out'];
  }

  async #failedStart(
    instance: InstanceId,
    parameters: ProcessParameters,
    how: string,
    sinceMs: number,
  ): Promise<Answer> {
    if (how === `exit code ${gateShutCode}`) return [ocf.error, leaseEnded, 'refused'];
    if (how === 'exit code 0')
      return [ocf.error, 'ended immediately: the command must stay in the foreground'];
    const trouble = await troubleOf(parameters, new UserPaths());
    if (trouble !== undefined) return [ocf.error, trouble];
    const words = await this.#lastWords(instance, sinceMs);
    return [ocf.error, `ended immediately, ${how}${words === undefined ? '' : `: ${words}`}`];
  }

  /** What a program has written since its start: to the journal, or to its file before that and on hosts without one. */
  async #lastWords(instance: InstanceId, sinceMs: number): Promise<string | undefined> {
    const inFile = this.#causeInFile(instance);
    const name = journalName(instance);
    if (inFile !== undefined || name === undefined) return inFile;
    return await causeInJournal(['--boot', sinceArgument(sinceMs), `SYSLOG_IDENTIFIER=${name}`]);
  }

  /** `sinceMs`: a file that was last written before this time is ignored. */
  #causeInFile(instance: InstanceId, sinceMs = 0): string | undefined {
    const path = this.#logPath(instance);
    const writtenMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    return writtenMs < sinceMs ? undefined : causeLine((readText(path) ?? '').slice(-4096));
  }

  async #spawn(
    instance: InstanceId,
    cell: Cell,
    parameters: ProcessParameters,
    runAs: RunAs | undefined,
  ): Promise<Launched> {
    const path = this.#logPath(instance);
    rmSync(path, { force: true });
    const command = serviceCommand(instance, parameters.argv, runAs, parameters.limits);
    const log = openSync(path, 'ax', 0o600);
    try {
      return await this.#options.launcher.launch({
        argv: cell.enter(inDirectory(parameters.directory, command)),
        environment: { PATH: servicePath, ...userVariables(runAs), ...parameters.environment },
        stdout: log,
        stderr: log,
      });
    } finally {
      closeSync(log);
    }
  }

  /**
   * Waits until it is ready, or, without a ready check, until the program itself has run for a moment.
   */
  async #waitReady(
    operation: Operation,
    parameters: ProcessParameters,
    child: { readonly pid: number | undefined; readonly ended: Promise<string> },
    until: number,
    signal: AbortSignal | undefined,
  ): Promise<NotReady | undefined> {
    const { ready } = parameters;
    const begun = performance.now();
    let endedHow: string | undefined;
    const end = new AbortController();
    const ended = child.ended.then((how) => {
      endedHow = how;
      end.abort();
    });
    const over = signal === undefined ? end.signal : AbortSignal.any([signal, end.signal]);
    for (
      let last = `${parameters.argv[0]} has not begun in ${parameters.directory}`;
      ;
      await Promise.race([ended, pause(readyPollMs)])
    ) {
      if (!isLaunching(child.pid, parameters.argv)) {
        if (ready === undefined) await Promise.race([ended, pause(settleMs)]);
        const now = performance.now();
        const tryMs = Math.max(1, Math.min(Math.max(readyTryMs, 2 * (now - begun)), until - now));
        const problem = ready && (await this.#isReady(operation, ready, tryMs, over));
        // On a busy host the report of its end may come later.
        const runs = endedHow === undefined && isRunning(child.pid);
        if (runs && problem === undefined) return undefined;
        last = problem ?? last;
      }
      if (endedHow !== undefined) return { kind: 'ended', how: endedHow };
      if (signal?.aborted) return { kind: 'aborted' };
      if (performance.now() >= until) return { kind: 'late', last };
    }
  }

  /** Why it is not ready; undefined: it is. */
  async #isReady(
    operation: Operation,
    ready: ReadyCheck,
    tryMs: number,
    signal: AbortSignal | undefined,
  ): Promise<string | undefined> {
    const manner = {
      environment: { PATH: servicePath },
      reasonIn: reasonLine,
      missing: /^the program \S+ does not exist$/,
    };
    const limits = { timeoutMs: tryMs, signal };
    return await instanceProblem(this.#options, operation, ready, limits, manner);
  }

  async #stop(
    operation: Operation,
    stopSignal: NodeJS.Signals,
    signal: AbortSignal | undefined,
  ): Promise<Answer> {
    const { instance, timeoutMs } = operation;
    const main = this.mainProcess(instance);
    const until = performance.now() + timeoutMs * politeShare;
    if (main !== undefined) signalProcess(main, stopSignal);
    while (this.mainProcess(instance) !== undefined && performance.now() < until) {
      if (signal?.aborted) return [ocf.error, 'cancelled', 'cancelled'];
      await pause(pollMs);
    }
    const killed = this.mainProcess(instance) !== undefined;
    const left = await this.#endLeftovers(instance);
    if (left.length > 0)
      return [ocf.error, `cannot be killed: ${left.map(describeProcess).join(', ')}`];
    this.#removeRecord(instance);
    if (killed)
      return [ocf.ok, `stopped by SIGKILL after ${Math.round(timeoutMs * politeShare)} ms`];
    return [ocf.ok, main === undefined ? 'was not running' : 'stopped'];
  }

  async #monitor(
    operation: Operation,
    parameters: ProcessParameters,
    signal: AbortSignal | undefined,
  ): Promise<Answer> {
    const main = this.mainProcess(operation.instance);
    if (main === undefined) {
      return [ocf.notRunning, `not running${await this.deathText(operation.instance)}`];
    }
    this.#boundLog(operation.instance);
    const { ready } = parameters;
    if (ready === undefined || (operation.checkLevel ?? 0) === 0 || signal?.aborted) {
      return [ocf.ok, `${describeProcess(main)} runs`];
    }
    const problem = await this.#isReady(operation, ready, operation.timeoutMs, signal);
    if (signal?.aborted) return [ocf.error, 'cancelled', 'cancelled'];
    if (problem === undefined) return [ocf.ok, `${describeProcess(main)} is ready`];
    return [ocf.error, `${describeProcess(main)} runs but is not ready: ${problem}`];
  }

  /** Kills the remaining processes in the cells of the instance, and removes the cells. */
  async #endLeftovers(instance: InstanceId): Promise<readonly number[]> {
    const cells = this.#options.gate
      .cellsOf(instance)
      .filter(({ name }) => name.startsWith('start-'));
    for (let i = 0; i < 100; i += 1) {
      const remaining = cells.filter((cell) => !cell.remove());
      if (remaining.length === 0) return [];
      for (const cell of remaining) cell.kill();
      await pause(pollMs);
    }
    return cells.flatMap((cell) => cell.processes());
  }

  #recordPath(instance: InstanceId): string {
    return join(this.#options.recordDirectory, `${instance}.process`);
  }

  #logPath(instance: InstanceId): string {
    return join(this.#options.outputDirectory, `${instance}.log`);
  }

  /** The log shows why a start failed. It is in memory, so it is truncated when it grows. */
  #boundLog(instance: InstanceId): void {
    const path = this.#logPath(instance);
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > logBytesMax) truncateSync(path);
  }

  #readRecord(instance: InstanceId): ProcessRecord | undefined {
    const [pid, startTime] = (readText(this.#recordPath(instance)) ?? '').split(' ').map(Number);
    return pid === undefined || startTime === undefined ? undefined : { pid, startTime };
  }

  #writeRecord(instance: InstanceId, { pid, startTime }: ProcessRecord): void {
    writeFileSync(this.#recordPath(instance), `${pid} ${startTime}\n`, { mode: 0o600 });
  }

  #removeRecord(instance: InstanceId): void {
    this.#launched.delete(instance);
    rmSync(this.#recordPath(instance), { force: true });
  }
}

function troubleOf(
  { argv: [program = ''], environment, directory }: ProcessParameters,
  paths: UserPaths,
): Promise<string | undefined> {
  return programTrouble(program, { path: environment.PATH ?? servicePath, directory }, paths);
}

/** Whether the process is still one of the commands that enter the cell and prepare the program. */
function isLaunching(pid: number | undefined, argv: readonly string[]): boolean {
  const line = readText(`/proc/${pid}/cmdline`) ?? '';
  return line.includes(gateShutText) || isPreparing(line.split('\0').slice(0, -1), argv);
}

function isRunning(pid: number | undefined): boolean {
  const stat = pid === undefined ? undefined : processStat(pid);
  return stat !== undefined && !hasEnded(stat);
}

function recordOf(pid: number): ProcessRecord | undefined {
  const startTime = processStat(pid)?.startTime;
  return startTime === undefined ? undefined : { pid, startTime };
}

function endWords(end: LaunchEnd): string {
  if (end.kind === 'not-run') return end.error;
  return end.kind === 'exited' ? `exit code ${end.code}` : `killed by ${end.signal}`;
}

type Answer = readonly [
  exitCode: number,
  reason: string,
  status?: OperationResult['status'],
  data?: OperationResult['data'],
];

/** A start that has failed before its program ran. */
function unstarted(exitCode: number, reason: string): Answer {
  return [exitCode, reason, 'done', { isUntouched: true }];
}

type NotReady =
  | { readonly kind: 'ended'; readonly how: string }
  | { readonly kind: 'late'; readonly last: string }
  | { readonly kind: 'aborted' };

/** A process without a ready check counts as started after this time. */
const settleMs = 50;
