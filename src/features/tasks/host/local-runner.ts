import { mkdirSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ResourceId } from '../../../model/ids.ts';
import { journal } from '../../../runtime/journal.ts';
import { replaceFile, replaceFileAsync } from '../../../runtime/replace-file.ts';
import { WorkQueue } from '../../../runtime/work-queue.ts';
import type { LocalRun } from '../model/local-run.ts';
import type { LocalCall, TaskAnswer } from '../model/protocol.ts';
import { LOCAL_FOLDER } from './task-places.ts';
import { TaskRunner, type TaskRunnerOptions } from './task-runner.ts';

/**
 * The runs that this node begins without a quorum. Their list is in `/run` before a run begins, for the next agent process.
 * A copy goes to the disk for the next boot; no run waits for that, because a disk that hangs may be why there is no quorum.
 */
export class LocalRunner {
  readonly #runner: TaskRunner;
  readonly #answer: (answer: TaskAnswer) => void;
  readonly #inMemory: string;
  readonly #onDisk: string;
  readonly #writes = new WorkQueue();

  constructor(options: Omit<TaskRunnerOptions, 'onEnd'>, answer: (answer: TaskAnswer) => void) {
    const runDirectory = join(options.runDirectory, LOCAL_FOLDER);
    const stateDirectory = join(options.stateDirectory, LOCAL_FOLDER);
    this.#answer = answer;
    this.#inMemory = join(runDirectory, `${options.clusterId}.json`);
    this.#onDisk = join(stateDirectory, `${options.clusterId}.json`);
    this.#runner = new TaskRunner({
      ...options,
      runDirectory,
      stateDirectory,
      onEnd(run, end): void {
        journal('info', `agent: run ${run}, begun without a quorum, has ended: ${end.outcome}`);
        answer({ kind: 'local-ended', run, end });
      },
    });
  }

  do(call: LocalCall): void {
    if (call.kind === 'load-local') return void this.#load();
    if (call.kind === 'save-local') return this.#save(call.runs);
    const { order } = call;
    if (order.kind === 'start' && !this.#runner.hasBegun(order.run.number)) {
      const { task, number } = order.run;
      journal('info', `agent: task ${task} begins without a quorum: run ${number}`);
    }
    this.#runner.do(order);
  }

  output(task: ResourceId, run: number): Promise<string | undefined> {
    return this.#runner.output(task, run);
  }

  close(): void {
    this.#runner.close();
  }

  async #load(): Promise<void> {
    const runs = (await runsIn(this.#inMemory)) ?? (await runsIn(this.#onDisk)) ?? [];
    const begun = runs.map(({ number }) => number).filter((run) => this.#runner.hasBegun(run));
    this.#answer({ kind: 'local-runs', runs, begun });
  }

  #save(runs: readonly LocalRun[]): void {
    const text = JSON.stringify(runs);
    try {
      mkdirSync(dirname(this.#inMemory), { recursive: true, mode: 0o700 });
      replaceFile(this.#inMemory, text);
      this.#runner.keepOnly(runs.map(({ number }) => number));
    } catch (error) {
      unsaved(error);
    }
    this.#writes.run(() => this.#write(text)).catch(unsaved);
  }

  async #write(text: string): Promise<void> {
    await mkdir(dirname(this.#onDisk), { recursive: true, mode: 0o700 });
    await replaceFileAsync(this.#onDisk, text);
  }
}

function unsaved(error: unknown): void {
  journal('warning', `agent: the list of runs without a quorum cannot be saved: ${error}`);
}

/** Undefined: there is no such file, or it is damaged. At worst a task then runs once more. */
async function runsIn(path: string): Promise<readonly LocalRun[] | undefined> {
  try {
    const runs: unknown = JSON.parse(await readFile(path, 'utf8'));
    return Array.isArray(runs) && runs.every(isRun) ? runs : undefined;
  } catch {
    return undefined;
  }
}

function isRun(value: Partial<LocalRun>): value is LocalRun {
  const { task, number, dueMs, sinceMs, attempt, failures, interruptions } = value;
  const numbers = [number, dueMs, sinceMs, attempt, failures, interruptions];
  return typeof task === 'string' && numbers.every(Number.isSafeInteger);
}
