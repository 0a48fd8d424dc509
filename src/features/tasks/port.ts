import { setImmediate as turn } from 'node:timers/promises';
import type { HostAnswer } from '../../api/host-questions.ts';
import type { ApiResponse } from '../../api/requests.ts';
import type { NodeQuestion } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround, Remnant } from '../../daemon/port.ts';
import { journal } from '../../runtime/journal.ts';
import type { LocalRunner } from './host/local-runner.ts';
import { tasksOnHost } from './host/task-places.ts';
import type { TaskRunner, TaskRunnerOptions } from './host/task-runner.ts';
import { type TaskCall, taskProtocol } from './model/protocol.ts';
import { type DueAnswer, type DueQuestion, tasksById } from './model.ts';
import { tasks } from './state.ts';

/** Answers that are computed in one turn of the event loop: each may take half a millisecond. */
const ANSWERS_PER_TURN = 10;

export const featurePort: FeaturePort = { open: (around) => new TaskPort(around) };

/** Runs tasks on this host, and computes when they are due. Runner and calendar are loaded only where there are tasks. */
class TaskPort implements Port<TaskCall> {
  readonly protocol = taskProtocol;
  readonly #around: PortAround;
  #runner: Promise<TaskRunner> | undefined;
  #local: Promise<LocalRunner> | undefined;

  constructor(around: PortAround) {
    this.#around = around;
  }

  perform(call: TaskCall): void {
    if (call.kind === 'find-dues') void this.#findDues(call.questions);
    else if (call.kind === 'local' || call.kind === 'load-local' || call.kind === 'save-local') {
      void this.#loadedLocal().then((runner) => runner.do(call));
    } else void this.#loaded().then((runner) => runner.do(call));
  }

  /** The questions are about what runs on this node have printed, and which of their parts have failed. */
  answer(request: NodeQuestion): Promise<ApiResponse> | undefined {
    if (request.kind !== 'ask-host') return undefined;
    const { question } = request;
    if (question.kind !== 'task-output' && question.kind !== 'task-failures') return undefined;
    return this.#loaded().then(async (runner) => {
      const { task, run } = question;
      const output = async (part: number | undefined): Promise<string | undefined> =>
        (await runner.output(task, run, part)) ?? (await this.#local)?.output(task, run);
      const answer: HostAnswer =
        question.kind === 'task-output'
          ? { kind: question.kind, text: await output(question.part) }
          : { kind: question.kind, parts: await runner.failures(task, run) };
      return { kind: 'host', node: this.#around.self, answer, clock: undefined };
    });
  }

  async remnants(): Promise<readonly Remnant[]> {
    const { gate, directories, state } = this.#around;
    return (await tasksOnHost(gate, directories.state))
      .filter(({ task }) => !tasksById(state().config).has(task))
      .map(({ task, remove }) => ({
        name: `task ${task}`,
        remove: async () => {
          // A removed task stays in the section until its last run has ended.
          if (state().sections.of(tasks).get(task) === undefined) await remove();
        },
      }));
  }

  async close(): Promise<void> {
    (await this.#runner)?.close();
    (await this.#local)?.close();
  }

  async #findDues(questions: readonly DueQuestion[]): Promise<void> {
    const { answerDue } = await import('./calendar/due-times.ts');
    for (let at = 0; at < questions.length; at += ANSWERS_PER_TURN) {
      const some = questions.slice(at, at + ANSWERS_PER_TURN);
      const dues = some.map((question): DueAnswer => {
        try {
          return answerDue(question);
        } catch (error) {
          const { task, schedule, afterMs, nowMs } = question;
          journal('error', `agent: task ${task} is never due: ${error}`);
          return { task, schedule, afterMs, nowMs, past: [], nextMs: undefined };
        }
      });
      this.#around.feed(taskProtocol.answer({ kind: 'dues', dues }));
      await turn();
    }
  }

  #loaded(): Promise<TaskRunner> {
    const { feed } = this.#around;
    this.#runner ??= import('./host/task-runner.ts').then(
      (module) =>
        new module.TaskRunner({
          ...this.#options,
          onEnd: (run, end, part) => feed(taskProtocol.answer({ kind: 'ended', run, part, end })),
        }),
    );
    return this.#runner;
  }

  #loadedLocal(): Promise<LocalRunner> {
    const { feed } = this.#around;
    this.#local ??= import('./host/local-runner.ts').then(
      (module) => new module.LocalRunner(this.#options, (it) => feed(taskProtocol.answer(it))),
    );
    return this.#local;
  }

  get #options(): Omit<TaskRunnerOptions, 'onEnd'> {
    const { self: node, clusterId, directories, gate, launcher, commandDirectory } = this.#around;
    const { run: runDirectory, state: stateDirectory } = directories;
    return { node, clusterId, gate, launcher, commandDirectory, runDirectory, stateDirectory };
  }
}
