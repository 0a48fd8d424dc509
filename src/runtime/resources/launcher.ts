import type { ChildProcess } from 'node:child_process';
import { Worker } from 'node:worker_threads';
import { threadProgram } from '../thread-program.ts';
import { SpawnLoad } from './spawn-load.ts';
import {
  asOrdinary,
  type Launch,
  type LaunchEnd,
  type LaunchNews,
  startCommand,
} from './start-command.ts';

export interface Launched {
  /** Undefined where it could not be started. */
  readonly pid: number | undefined;
  readonly ended: Promise<LaunchEnd>;
}

export interface ToLaunchWorker {
  readonly id: number;
  readonly launch: Launch;
}

export type FromLaunchWorker = 'ready' | { readonly id: number; readonly news: LaunchNews };

/** How busy the launcher is. A test gives its own. */
export type LaunchLoad = Pick<SpawnLoad, 'add' | 'isBusy' | 'calmInMs'>;

interface Waiting {
  readonly launch: Launch;
  readonly started: (launched: Launched) => void;
  readonly ended: PromiseWithResolvers<LaunchEnd>;
  hasStarted: boolean;
  /** Set if this thread has started it. */
  child?: ChildProcess | undefined;
}

const workerProgram = threadProgram('./launch-worker.ts', import.meta.url);

/**
 * Starts commands. `spawn` returns only when the new process has its program, which takes some ms on a calm machine and
 * fifty where many want a processor: dozens of simultaneous starts would keep this process from all else for seconds. So
 * it starts one in each turn of the event loop, and while that takes much time, a thread of its own does it. The thread
 * needs 10 MB, so it ends when it is no longer needed. No command waits for it. What is started outlives thread and process.
 */
export class Launcher {
  readonly #program: URL;
  readonly #load: LaunchLoad;
  readonly #waiting = new Map<number, Waiting>();
  /** Commands that neither thread has taken yet, in order. */
  readonly #queue: number[] = [];
  /** Commands of the thread that have not ended: only it learns their exit codes. */
  readonly #ofWorker = new Set<number>();
  #turn: NodeJS.Immediate | undefined;
  #worker: Worker | undefined;
  #isWorkerReady = false;
  #endTimer: NodeJS.Timeout | undefined;
  /** A thread has ended by itself, so there is no other one. */
  #isBroken = false;
  #isClosed = false;
  #nextId = 1;

  constructor(program: URL = workerProgram, load: LaunchLoad = new SpawnLoad()) {
    this.#program = program;
    this.#load = load;
  }

  /** Resolves when the command runs, or could not be started. */
  launch(launch: Launch): Promise<Launched> {
    const id = this.#nextId;
    this.#nextId += 1;
    const { promise, resolve: started } = Promise.withResolvers<Launched>();
    const ended = Promise.withResolvers<LaunchEnd>();
    this.#waiting.set(id, { launch, started, ended, hasStarted: false });
    this.#queue.push(id);
    this.#work();
    return promise;
  }

  /** Commands that have not been started yet never are, and the end of the others is not reported. */
  close(): void {
    this.#isClosed = true;
    for (const { child } of this.#waiting.values()) child?.unref();
    this.#waiting.clear();
    this.#endWorker();
  }

  #work(): void {
    if (this.#queue.length === 0) return;
    const isNeeded = this.#isWorkerReady && this.#load.calmInMs(performance.now()) > 0;
    if (isNeeded) for (const id of this.#queue.splice(0)) this.#post(id);
    else this.#turn ??= setImmediate(() => this.#startNext());
  }

  #startNext(): void {
    this.#turn = undefined;
    const id = this.#queue.shift() ?? 0;
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined) {
      const report = (news: LaunchNews): void => this.#take(id, news);
      waiting.child = asOrdinary(() => startCommand(waiting.launch, report));
    }
    const mayBegin = this.#worker === undefined && !this.#isBroken && !this.#isClosed;
    if (mayBegin && this.#load.isBusy(performance.now())) this.#beginWorker();
    this.#work();
  }

  #post(id: number): void {
    const launch = this.#waiting.get(id)?.launch;
    if (launch === undefined) return;
    this.#ofWorker.add(id);
    this.#worker?.ref(); // A caller waits for the result.
    this.#worker?.postMessage({ id, launch } satisfies ToLaunchWorker);
  }

  #take(id: number, news: LaunchNews): void {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    if (news.kind === 'started') {
      this.#load.add(news.tookMs, performance.now());
      waiting.hasStarted = true;
      waiting.started({ pid: news.pid, ended: waiting.ended.promise });
      return;
    }
    this.#waiting.delete(id);
    waiting.ended.resolve(news.end);
    if (this.#ofWorker.delete(id)) this.#endIfIdle();
  }

  #beginWorker(): void {
    let worker: Worker;
    try {
      worker = new Worker(this.#program, { name: 'launcher' });
    } catch {
      return; // No memory for it now: the next start tries again.
    }
    this.#worker = worker;
    worker.on('message', (message: FromLaunchWorker) => {
      if (this.#worker !== worker) return;
      if (message !== 'ready') return this.#take(message.id, message.news);
      this.#isWorkerReady = true;
      this.#work();
      this.#endIfIdle();
    });
    worker.on('error', () => {}); // Its end follows.
    worker.on('exit', () => {
      if (this.#worker === worker) this.#workerFailed();
    });
    worker.unref();
  }

  #endIfIdle(): void {
    clearTimeout(this.#endTimer);
    if (this.#ofWorker.size > 0) return;
    this.#worker?.unref();
    const waitMs = this.#load.calmInMs(performance.now());
    if (waitMs === 0) this.#endWorker();
    else this.#endTimer = setTimeout(() => this.#endIfIdle(), waitMs).unref();
  }

  #endWorker(): void {
    clearTimeout(this.#endTimer);
    void this.#worker?.terminate();
    this.#worker = undefined;
    this.#isWorkerReady = false;
  }

  #workerFailed(): void {
    this.#endWorker();
    this.#isBroken = true;
    const error = 'the thread that started it has ended, so its exit code is unknown';
    const ids = [...this.#ofWorker];
    this.#ofWorker.clear();
    for (const id of ids) {
      if (this.#waiting.get(id)?.hasStarted !== true) this.#queue.push(id);
      else this.#take(id, { kind: 'ended', end: { kind: 'not-run', error } });
    }
    this.#work();
  }
}
