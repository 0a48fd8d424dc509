import { setImmediate as turn } from 'node:timers/promises';
import type { NodeInput } from '../../core/node/node-io.ts';
import type { ResourceId } from '../../model/ids.ts';
import { journal } from '../../runtime/journal.ts';
import type { TaskRunner, TaskRunnerOptions } from './host/task-runner.ts';
import type { DueAnswer, DueQuestion, PartEnd, TaskWish } from './model.ts';

export interface TaskPortOptions extends Omit<TaskRunnerOptions, 'onEnd'> {
  readonly feed: (input: NodeInput) => void;
}

/** Answers that are computed in one turn of the event loop: each may take half a millisecond. */
const ANSWERS_PER_TURN = 10;

/** Runs tasks on this host, and computes when they are due. Loaded only where there are tasks. */
export class TaskPort {
  readonly #options: TaskPortOptions;
  #runner: Promise<TaskRunner> | undefined;

  constructor(options: TaskPortOptions) {
    this.#options = options;
  }

  /** Wishes are carried out in their order. */
  do(wish: TaskWish): void {
    void this.#loaded().then((runner) => runner.do(wish));
  }

  async findDues(questions: readonly DueQuestion[]): Promise<void> {
    const { answerDue } = await import('./calendar/due-times.ts');
    for (let at = 0; at < questions.length; at += ANSWERS_PER_TURN) {
      const some = questions.slice(at, at + ANSWERS_PER_TURN);
      const answers = some.map((question): DueAnswer => {
        try {
          return answerDue(question);
        } catch (error) {
          const { task, schedule, afterMs, nowMs } = question;
          journal('error', `agent: task ${task} is never due: ${error}`);
          return { task, schedule, afterMs, nowMs, past: [], nextMs: undefined };
        }
      });
      this.#options.feed({ kind: 'dues-found', answers });
      await turn();
    }
  }

  /** What a run on this node has printed; undefined: nothing is known of it. */
  async output(task: ResourceId, run: number, part?: number): Promise<string | undefined> {
    return await (await this.#loaded()).output(task, run, part);
  }

  async failures(task: ResourceId, run: number): Promise<readonly PartEnd[]> {
    return await (await this.#loaded()).failures(task, run);
  }

  async close(): Promise<void> {
    (await this.#runner)?.close();
  }

  #loaded(): Promise<TaskRunner> {
    const { feed, ...others } = this.#options;
    this.#runner ??= import('./host/task-runner.ts').then(
      (module) =>
        new module.TaskRunner({
          ...others,
          onEnd: (run, end, part) =>
            feed({ kind: 'task-ended', run, end, ...(part === undefined ? {} : { part }) }),
        }),
    );
    return this.#runner;
  }
}
