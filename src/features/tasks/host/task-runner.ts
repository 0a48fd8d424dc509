import { closeSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { unreachable } from '../../../base/assert.ts';
import type { InstanceId, NodeId, ResourceId } from '../../../model/ids.ts';
import { gateNumber } from '../../../model/lease/gate-number.ts';
import { counted } from '../../../model/reason-text.ts';
import type { Cell, Gate } from '../../../runtime/gate/gate.ts';
import { signalProcess } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import { pause } from '../../../runtime/resources/command.ts';
import type { Launched, Launcher } from '../../../runtime/resources/launcher.ts';
import { leaseEnded } from '../../../runtime/resources/result.ts';
import { servicePath } from '../../../runtime/resources/service-command.ts';
import { Clock } from '../../../runtime/time/clock.ts';
import { EndedRuns } from '../model/ended-runs.ts';
import { taskPlace } from '../model/task-place.ts';
import {
  type PartEnd,
  type PartId,
  type TaskConfig,
  type TaskOrder,
  type TaskRun,
  type TaskRunEnd,
  unitOfTask,
} from '../model.ts';
import { OutputStore } from './output-store.ts';
import { PartMemory } from './part-memory.ts';
import { forgetRuns, partLimits, RunFiles } from './run-files.ts';
import { outputDirectory } from './task-places.ts';
import { taskProcess } from './task-process.ts';

const REASON_MAX = 200;

/** How a run has ended. `cause`: why it was ended from outside. `killed`: processes that its command has left running. */
function endOf(
  exitCode: number | undefined,
  cause: TaskRunEnd['outcome'] | undefined,
  output: string,
  durationMs: number,
  killed: number,
): TaskRunEnd {
  const last = output.trimEnd().split('\n').at(-1) ?? '';
  const line = last.replace(/\p{C}/gu, ' ').trim().slice(0, REASON_MAX);
  if (cause !== undefined) {
    const words = cause === 'timed-out' ? 'it took longer than its timeout' : 'it was ended';
    return { outcome: cause, reason: line === '' ? words : `${words}: ${line}`, durationMs };
  }
  if (exitCode === undefined) {
    return { outcome: 'interrupted', reason: 'its processes were killed', durationMs };
  }
  const outcome = exitCode === 0 ? 'done' : 'failed';
  const said = exitCode === 0 || line !== '' ? line : `exit code ${exitCode}`;
  const left = `${counted(killed, 'background process was', 'background processes were')} killed`;
  const reason = killed === 0 ? said : said === '' ? left : `${left}; ${said}`;
  return { outcome, exitCode, reason, durationMs };
}

export interface TaskRunnerOptions {
  /** A cluster that replaces another one without a reboot begins its numbers of runs again. */
  readonly clusterId: string;
  readonly node: NodeId;
  readonly gate: Gate;
  readonly launcher: Launcher;
  /** A directory in memory, cleared at boot. */
  readonly runDirectory: string;
  readonly stateDirectory: string;
  /** Commands that resource agents find first in their PATH, such as a `systemctl` that ties units to the gate. */
  readonly commandDirectory?: string | undefined;
  /** Called once for each run or part, when none of its processes is left. */
  readonly onEnd: (run: number, end: TaskRunEnd, part: PartId | undefined) => void;
}

/** A run, or a part of one, that this process follows. */
interface Followed {
  readonly task: ResourceId;
  readonly run: TaskRun;
  readonly part: PartId | undefined;
  readonly files: RunFiles;
  readonly timeoutMs: number | undefined;
  /** Why it was ended from outside. */
  cause: TaskRunEnd['outcome'] | undefined;
  killAtMs: number | undefined;
  /** The run's command has got SIGTERM. */
  isSignalled: boolean;
  /** Whether the shell above the command has ended; undefined: another process of the agent has started it. */
  hasEnded: boolean | undefined;
  isFinishing: boolean;
}

const LOOK_MS = 250;
/** Between SIGTERM and SIGKILL. */
const GRACE_MS = 10_000;
const KILL_POLL_MS = 50;
/** Processes that end soon after the command, such as the reader of `>(logger)`, get this time. */
const LINGER_MS = 1000;
/** A process that hangs in the kernel is reported after this time, and waited for. */
const HANGS_MS = 10_000;

/**
 * Waits for the command, also after SIGTERM, and writes down its exit code: an agent that was restarted meanwhile is not its
 * parent.
 */
const waitForCommand = [
  // What this shell itself says of the end is no output of the command.
  'end=$1; shift; exec 3>&2 2>/dev/null; trap : TERM INT HUP',
  '(exec "$@" 2>&3 3>&-); code=$?',
  'echo $code >"$end.new" && mv "$end.new" "$end"',
].join('\n');

/**
 * Runs the commands of tasks inside the gate of an incarnation, so that they end with its lease. They outlive this process;
 * the next one finds them by their files. A run that has begun never begins a second time.
 */
export class TaskRunner {
  readonly #options: TaskRunnerOptions;
  readonly #directory: string;
  readonly #outputs: OutputStore;
  readonly #clock = new Clock();
  /** The runs by `nameOf`. */
  readonly #followed = new Map<string, Followed>();
  /** The parts that are over, by the number of their run. */
  readonly #memories = new Map<number, PartMemory>();
  readonly #ended = new EndedRuns();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: TaskRunnerOptions) {
    this.#options = options;
    this.#directory = join(options.runDirectory, 'tasks', options.clusterId);
    this.#outputs = new OutputStore(outputDirectory(options.stateDirectory));
  }

  do(wish: TaskOrder): void {
    switch (wish.kind) {
      case 'start':
        return this.#follow(wish);
      case 'stop': {
        const followed = this.#followed.get(nameOf(wish.run, wish.part));
        if (followed !== undefined) this.#stop(followed, wish.outcome);
        return;
      }
      case 'open': {
        const { runs, upTo } = wish;
        const isEnded = (run: number): boolean => run <= upTo && !runs.includes(run);
        forgetRuns(this.#directory, (known) => this.#ended.forgettable(known, wish));
        for (const run of this.#memories.keys()) if (isEnded(run)) this.#memories.delete(run);
        return;
      }
      default:
        return unreachable(wish);
    }
  }

  /** What a run on this node has printed, also while it runs. Undefined: nothing is known of it. */
  async output(task: ResourceId, run: number, part?: number): Promise<string | undefined> {
    const isMeant = (one: Followed): boolean =>
      one.task === task && one.run.number === run && one.part?.part === part;
    const followed = [...this.#followed.values()].find(isMeant);
    return followed?.files.output ?? (await this.#outputs.read(task, run, part));
  }

  /** The parts of a run that failed on this node. */
  async failures(task: ResourceId, run: number): Promise<readonly PartEnd[]> {
    return await this.#outputs.failures(task, run);
  }

  /** Whether a run has begun since the host booted. */
  hasBegun(run: number): boolean {
    return new RunFiles(this.#directory, nameOf(run, undefined)).begunMs !== undefined;
  }

  /** Removes the files of all other runs. */
  keepOnly(runs: readonly number[]): void {
    forgetRuns(this.#directory, (known) => known.filter((run) => !runs.includes(run)));
  }

  /** The runs go on; the next process of the agent follows them. */
  close(): void {
    clearInterval(this.#timer);
    this.#followed.clear();
  }

  #follow({ config, run, part }: TaskOrder & { kind: 'start' }): void {
    const name = nameOf(run.number, part);
    const end = part === undefined ? undefined : this.#memoryOf(run.number).endOf(part);
    if (end !== undefined) return this.#options.onEnd(run.number, end, part);
    const limits = part === undefined ? undefined : partLimits;
    const files = new RunFiles(this.#directory, name, limits);
    const now = this.#clock.now();
    const isKnown = files.begunMs !== undefined;
    const task = config?.id ?? run.task;
    const followed: Followed = {
      task,
      run,
      part,
      files,
      timeoutMs: config?.timeoutMs,
      isFinishing: false,
      cause: undefined,
      killAtMs: undefined,
      hasEnded: undefined,
      isSignalled: false,
    };
    this.#followed.set(name, followed);
    if (config === undefined && !isKnown) {
      this.#report(followed, { outcome: 'stopped', reason: notBegun, durationMs: 0 });
      return;
    }
    this.#timer ??= setInterval(() => this.#look(), LOOK_MS);
    if (isKnown || config === undefined || !files.begin(now)) return;
    followed.hasEnded = false;
    this.#launch(followed, config).then(
      (trouble) => {
        if (trouble !== undefined) this.#report(followed, { ...trouble, durationMs: 0 });
      },
      (error: unknown) => {
        const reason = error instanceof Error ? error.message : String(error);
        this.#report(followed, { outcome: 'failed', reason, durationMs: 0 });
      },
    );
  }

  #memoryOf(run: number): PartMemory {
    const memory = this.#memories.get(run) ?? new PartMemory(this.#directory, run);
    this.#memories.set(run, memory);
    return memory;
  }

  /** Returns why it could not begin. */
  async #launch(
    followed: Followed,
    config: TaskConfig,
  ): Promise<Pick<TaskRunEnd, 'outcome' | 'reason'> | undefined> {
    const { run, files } = followed;
    const { gate, launcher } = this.#options;
    // The cell comes first: a gate that a later incarnation continues has lost it (H7).
    const cell = gate.makeCell(
      run.isLocal ? undefined : gateNumber(run.incarnation, false),
      placeOf(followed),
      `start-${run.number}`,
    );
    if (cell === undefined) return { outcome: 'interrupted', reason: leaseEnded };
    const command = await taskProcess(config);
    if (typeof command === 'string' || followed.cause !== undefined) cell.remove();
    if (typeof command === 'string') return { outcome: 'failed', reason: command };
    if (followed.cause !== undefined) return { outcome: followed.cause, reason: notBegun };
    const unit = unitOfTask(config);
    if (unit !== undefined && this.#options.commandDirectory === undefined) {
      return { outcome: 'failed', reason: `nothing would end ${unit} with the lease` };
    }
    const output = files.openOutput();
    let launched: Launched;
    try {
      launched = await launcher.launch({
        argv: cell.enter(['/bin/sh', '-c', waitForCommand, 'sh', files.endPath, ...command.argv]),
        environment: {
          ...this.#variables(followed),
          ...(unit === undefined ? {} : { PATH: this.#unitPath }),
          ...command.environment,
        },
        stdout: output,
        stderr: output,
      });
    } finally {
      closeSync(output);
    }
    void launched.ended.then(() => {
      followed.hasEnded = true;
      this.#look();
    });
    return undefined;
  }

  get #unitPath(): string {
    const { commandDirectory } = this.#options;
    return commandDirectory === undefined ? servicePath : `${commandDirectory}:${servicePath}`;
  }

  #variables({ task, run, part }: Followed): Readonly<Record<string, string>> {
    const ofPart = {
      HOLDFAST_PART: String(part?.part),
      HOLDFAST_PARTS: String(run.parts?.count),
    };
    return {
      PATH: servicePath,
      LANG: 'C.UTF-8',
      SHELL: '/bin/sh',
      HOLDFAST_NODE: this.#options.node,
      HOLDFAST_TASK: task,
      HOLDFAST_DUE: new Date(run.dueMs).toISOString(),
      HOLDFAST_ATTEMPT: String(run.attempt),
      HOLDFAST_RUN: run.isLocal ? '0' : String(run.number),
      ...(part === undefined ? {} : ofPart),
    };
  }

  #look(): void {
    const now = this.#clock.now();
    for (const followed of this.#followed.values()) {
      if (followed.isFinishing) continue;
      const { files, timeoutMs, killAtMs } = followed;
      const begunMs = files.begunMs ?? now;
      // It was ended before its command had started.
      if (followed.cause !== undefined && !followed.isSignalled) this.#terminate(followed);
      files.bound();
      if (existsSync(files.endPath) || this.#isGone(followed, now - begunMs)) {
        void this.#finish(followed, now - begunMs);
      } else if (killAtMs !== undefined && now >= killAtMs) {
        for (const cell of this.#cells(followed)) cell.kill();
      } else if (timeoutMs !== undefined && now - begunMs > timeoutMs) {
        this.#stop(followed, 'timed-out');
      }
    }
    if (this.#followed.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** No process of it is left, and it has not written its exit code: it was killed. */
  #isGone(followed: Followed, ageMs: number): boolean {
    if (!(followed.hasEnded ?? ageMs > GONE_AFTER_MS)) return false;
    return this.#cells(followed).every((cell) => cell.processes().length === 0);
  }

  #cells(followed: Followed): readonly Cell[] {
    const name = `start-${followed.run.number}`;
    return this.#options.gate.cellsOf(placeOf(followed)).filter((cell) => cell.name === name);
  }

  #stop(followed: Followed, cause: TaskRunEnd['outcome']): void {
    if (followed.cause !== undefined) return;
    followed.cause = cause;
    followed.killAtMs = this.#clock.now() + GRACE_MS;
    this.#terminate(followed);
  }

  #terminate(followed: Followed): void {
    for (const cell of this.#cells(followed)) {
      // Parents first: a shell would report the end of its children.
      const pids = cell.processes().toSorted((one, other) => one - other);
      // The first one only waits for the command, and ignores the signal.
      if (pids.length > 1) followed.isSignalled = true;
      for (const pid of pids) signalProcess(pid, 'SIGTERM');
    }
  }

  /** Ends what the command has left running: the next run must not begin beside it. */
  async #finish(followed: Followed, durationMs: number): Promise<void> {
    followed.isFinishing = true;
    const { files, task, run, part, cause } = followed;
    const { gate } = this.#options;
    if (cause === undefined) await this.#linger(followed);
    const escaped = gate.escaped(placeOf(followed));
    const cells = [...this.#cells(followed), ...(escaped === undefined ? [] : [escaped])];
    const killed = new Set(cells.flatMap((cell) => cell.processes())).size;
    const reportAt = performance.now() + HANGS_MS;
    for (let isReported = false; cells.some((cell) => !cell.remove()); ) {
      for (const cell of cells) cell.kill();
      if (!isReported && performance.now() > reportAt) {
        isReported = true;
        journal('warning', `agent: processes of task ${task} cannot be killed: run ${run.number}`);
      }
      await pause(KILL_POLL_MS);
    }
    const { output, exitCode } = files;
    const end = endOf(exitCode, cause, output, Math.round(durationMs), killed);
    await this.#save(followed, output, end).catch((error: unknown) => {
      journal('warning', `agent: the output of task ${task} cannot be saved: ${error}`);
    });
    if (part === undefined) files.shorten();
    this.#report(followed, end);
  }

  async #linger(followed: Followed): Promise<void> {
    const until = performance.now() + LINGER_MS;
    const isBusy = (): boolean => this.#cells(followed).some((cell) => cell.processes().length > 0);
    while (isBusy() && performance.now() < until) await pause(KILL_POLL_MS);
  }

  async #save({ task, run, part }: Followed, output: string, end: TaskRunEnd): Promise<void> {
    if (part === undefined) return await this.#outputs.save(task, run.number, output);
    const isFirst = this.#memoryOf(run.number).isEmpty;
    await this.#outputs.savePart(task, run.number, { part: part.part, ...end, isFirst, output });
  }

  /**
   * The files of a run stay until the log shows its end: the next process of the agent would report it again. Those of a
   * part become a line in the memory of its run.
   */
  #report(followed: Followed, end: TaskRunEnd): void {
    const { run, part, files } = followed;
    if (!this.#followed.delete(nameOf(run.number, part))) return;
    if (part !== undefined) {
      this.#memoryOf(run.number).add(part, end);
      files.remove();
    }
    this.#options.onEnd(run.number, end, part);
  }
}

/** A command that a former process of the agent has launched is in its control group by then, also on a busy machine. */
const GONE_AFTER_MS = 15_000;
const notBegun = 'it had not begun';

function placeOf({ task, part }: Pick<Followed, 'task' | 'part'>): InstanceId {
  return taskPlace(task, part?.part);
}

/** Identifies a run or a part on this host. */
function nameOf(run: number, part: PartId | undefined): string {
  return part === undefined ? String(run) : `${run}.${part.taken}-${part.part}`;
}
