import { setTimeout as pause } from 'node:timers/promises';
import { otherExitCodes } from '../../../api/exit-codes.ts';
import { UserError } from '../../../cli/user-error.ts';
import { LastingNote } from '../../../cli/waiting/lasting-note.ts';
import { ignorePassing } from '../../../cli/waiting/wait-until-settled.ts';
import { spanText } from '../../../model/text/duration.ts';
import { paintFor } from '../../../screen/paint.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { ArrayRun, TaskEnd, TaskStatus } from '../model.ts';
import { countParts, countsText, progressText } from './part-lines.ts';
import { type TaskClient, taskStatuses } from './task-views.ts';

const POLL_MS = 200;
/** Without a terminal, a line after each tenth of the parts. */
const STEPS = 10;
const clearLine = '\r\u{1b}[2K';

/** Waits until the due time that was just started has ended, and no further attempt follows. */
export async function waitForTask(
  client: TaskClient,
  task: string,
  timeoutMs: number,
  isQuiet: boolean,
): Promise<TaskEnd> {
  const progress = new PartProgress(process.stderr, isQuiet);
  const interrupt = (): void => {
    progress.clear();
    process.stderr.write(`holdfast: the run goes on; to end it: holdfast task stop ${task}\n`);
    process.exit(otherExitCodes.interrupted);
  };
  process.once('SIGINT', interrupt);
  try {
    return await endOf(client, task, timeoutMs, progress);
  } finally {
    process.off('SIGINT', interrupt);
    progress.clear();
  }
}

async function endOf(
  client: TaskClient,
  task: string,
  timeoutMs: number,
  progress: PartProgress,
): Promise<TaskEnd> {
  const endsAt = performance.now() + timeoutMs;
  const note = new LastingNote();
  for (let dueMs: number | undefined; ; await pause(POLL_MS)) {
    let trouble: string | undefined;
    const statuses = await taskStatuses(client).catch((error: unknown) => {
      trouble = `no answer from the cluster: ${error instanceof Error ? error.message : error}`;
      return ignorePassing(error);
    });
    const status: TaskStatus | undefined = statuses?.find((item) => item.task === task);
    dueMs ??= status?.run?.dueMs ?? status?.waiting?.dueMs ?? status?.ends.at(-1)?.dueMs;
    const end = status?.ends.findLast((item) => item.dueMs === dueMs);
    if (end !== undefined && end.isRepeated === undefined) return end;
    if (status?.run?.spread !== undefined) progress.show(status.run);
    if (waitsForNode(status)) trouble = `${task} waits for a node: holdfast why ${task}`;
    progress.note(note.next(trouble, performance.now()));
    if (performance.now() < endsAt) continue;
    const why = trouble === undefined ? '' : `; ${trouble}`;
    const message = `${task} has not ended within ${spanText(timeoutMs)}, and is not stopped${why}`;
    throw new UserError('timeout', message, `holdfast task history ${task}`);
  }
}

/** Whether it could begin, and no node runs it or a part of it. */
function waitsForNode(status: TaskStatus | undefined): boolean {
  const { run, waiting } = status ?? {};
  if (run === undefined) return waiting !== undefined && waiting.notBeforeMs === undefined;
  return run.spread?.nodes.every(({ taken }) => taken.length === 0) ?? false;
}

/** Shows how many parts of a run are over: on a terminal one line that changes, elsewhere a few lines. */
class PartProgress {
  readonly #output: NodeJS.WriteStream;
  readonly #isQuiet: boolean;
  readonly #begunMs = performance.now();
  #step = 0;

  constructor(output: NodeJS.WriteStream, isQuiet: boolean) {
    this.#output = output;
    this.#isQuiet = isQuiet;
  }

  show(run: ArrayRun): void {
    if (this.#isQuiet) return;
    const counts = countParts(run);
    if (this.#output.isTTY) {
      const paint = paintFor(true, process.env);
      const width = this.#output.columns || 80;
      const line = progressText(counts, performance.now() - this.#begunMs, width, paint);
      this.#output.write(`${clearLine}${line}`);
      return;
    }
    const step = Math.floor(((counts.done + counts.failed) / counts.total) * STEPS);
    if (step <= this.#step) return;
    this.#step = step;
    this.#output.write(`${countsText(counts)}\n`);
  }

  /** A line of its own, above the one that changes. */
  note(text: string | undefined): void {
    if (text === undefined || this.#isQuiet) return;
    this.clear();
    this.#output.write(`holdfast: ${safeText(text)}\n`);
  }

  clear(): void {
    if (this.#output.isTTY && !this.#isQuiet) this.#output.write(clearLine);
  }
}
