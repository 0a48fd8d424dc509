import { fileURLToPath } from 'node:url';
import { howEnded } from '../../../base/program-end.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { threadProgram } from '../../../runtime/thread-program.ts';
import { WorkQueue } from '../../../runtime/work-queue.ts';
import type { Jobs } from './process/jobs.ts';

export interface JobOrder {
  readonly directory: string;
  readonly job: keyof Jobs;
  readonly input: unknown;
}

export interface JobEnd {
  readonly result?: unknown;
  readonly trouble?: string | undefined;
}

const READ_MS = 15_000;
/** Thousands of files are flushed one by one. */
const WRITE_MS = 90_000;
const writing: readonly (keyof Jobs)[] = ['install', 'keep', 'recover'];

/** Runs `Jobs`, each in a new process. */
export class Worker {
  readonly #directory: string;
  /** Those that only read take turns, so that many resources do not need many processes simultaneously. */
  readonly #readings = new WorkQueue();

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Rejects with a message for users. */
  run<Job extends keyof Jobs>(
    job: Job,
    ...[input]: Parameters<Jobs[Job]>
  ): Promise<ReturnType<Jobs[Job]>> {
    const order = { directory: this.#directory, job, input };
    if (writing.includes(job)) return perform(order, WRITE_MS);
    return this.#readings.run(() => perform<ReturnType<Jobs[Job]>>(order, READ_MS));
  }
}

async function perform<Result>(order: JobOrder, timeoutMs: number): Promise<Result> {
  const program = fileURLToPath(threadProgram('./files-worker.ts', import.meta.url));
  const input = JSON.stringify(order);
  const end = await runProgram([process.execPath, program], {
    input,
    timeoutMs,
    endsWithParent: true,
  });
  if (end.exitCode !== 0) throw new Error(`the process for its files ${howEnded(end)}`);
  const { result, trouble }: JobEnd = JSON.parse(end.stdout);
  if (trouble !== undefined) throw new Error(trouble.slice(0, 500));
  return result as Result;
}
