import { resourceId } from '../../model/ids.ts';
import { nameFault } from '../../model/name-fault.ts';
import type { SectionMetric } from '../../model/section-metric.ts';
import type { Body, Section, SectionWrite, WriteAround } from '../../sections/section.ts';
import { type TaskStatus, tasksById } from './model.ts';
import { applyTask, partsToResume, runsAlready } from './state/apply-task.ts';
import { TaskBook } from './state/task-book.ts';
import type { TaskCommand } from './state/task-command.ts';
import { TaskLeader } from './state/task-leader.ts';

type Write = SectionWrite<TaskCommand>;

/** Commands that the cluster runs at given times: which are due, which run, and how the last ones ended. */
export const tasks: Section<TaskBook, TaskCommand, TaskStatus, TaskLeader> = {
  name: 'tasks',
  level: 7,
  requests: {
    list: {
      kind: 'read',
      role: 'view',
      keys: [],
      means: 'each task: its present `run`, what is `waiting`, and its last `ends`',
      read: (book) => book.all(),
    },
    run: {
      kind: 'write',
      role: 'operate',
      keys: ['task'],
      check: checkTask,
      text: ({ task }) => `run task ${task}`,
      write: (book, { task }, around): Write =>
        known(task, around) ??
        (statusOf(book, task)?.run === undefined
          ? write({ kind: 'run', task: resourceId(String(task)), by: around.by })
          : refuseRunning(statusOf(book, task))),
    },
    resume: {
      kind: 'write',
      role: 'operate',
      keys: ['task'],
      means: '`done`. The parts of the last run begin again that failed or did not finish',
      check: checkTask,
      text: ({ task }) => `resume task ${task}`,
      write: (book, { task }, around): Write => {
        const status = statusOf(book, task);
        const unknown = known(task, around);
        if (unknown !== undefined || status === undefined) {
          return unknown ?? refuse('not-found', `${task} has never run`);
        }
        if (status.run !== undefined) return refuseRunning(status);
        const parts = partsToResume(status);
        return typeof parts === 'string'
          ? refuse('not-found', parts, `holdfast task history ${task}`)
          : write({ kind: 'resume', task: status.task, by: around.by });
      },
    },
    skip: {
      kind: 'write',
      role: 'operate',
      keys: ['task'],
      means: '`done`. What waits is left out, else the next due time',
      check: checkTask,
      text: ({ task }) => `leave out the next run of task ${task}`,
      write: (book, { task }, around): Write => {
        const id = resourceId(String(task));
        const untilMs = around.leader?.nextOf(id);
        const isWaiting = book.get(id)?.waiting !== undefined;
        if (isWaiting || untilMs !== undefined) {
          return known(task, around) ?? write({ kind: 'skip', task: id, untilMs, by: around.by });
        }
        return known(task, around) ?? refuse('not-found', `${task} has no due time`);
      },
    },
    stop: {
      kind: 'write',
      role: 'operate',
      keys: ['task'],
      check: checkTask,
      text: ({ task }) => `stop task ${task}`,
      write: (book, { task }, around): Write =>
        statusOf(book, task)?.run === undefined
          ? (known(task, around) ?? refuse('not-found', `${task} is not running`))
          : write({ kind: 'stop', task: resourceId(String(task)), by: around.by }),
    },
  },

  empty: () => new TaskBook(),
  apply: applyTask,
  save: (book) => book.all(),
  load(book, items): void {
    for (const item of items) book.put(item);
  },
  lead: () => new TaskLeader(),
  metrics: (book) => (book.size === 0 ? [] : metricsOf(book)),
};

function checkTask({ task }: Body): string | undefined {
  return nameFault(task, 'task');
}

function statusOf(book: TaskBook, task: unknown): TaskStatus | undefined {
  return book.get(resourceId(String(task)));
}

/** The refusal of a name that no task has. */
function known(task: unknown, { config }: WriteAround<TaskLeader>): Write | undefined {
  if (tasksById(config).has(resourceId(String(task)))) return undefined;
  return refuse('not-found', `there is no task ${task}`, 'holdfast task list');
}

function refuseRunning(status: TaskStatus | undefined): Write {
  const run = status?.run;
  const message = run === undefined ? 'it runs already' : runsAlready(run);
  return refuse('exists', `${status?.task}: ${message}`, `holdfast task stop ${status?.task}`);
}

function write(command: TaskCommand): Write {
  return { kind: 'append', command };
}

function refuse(code: 'not-found' | 'exists', message: string, hint?: string): Write {
  return { kind: 'refuse', code, message, ...(hint === undefined ? {} : { hint }) };
}

function metricsOf(book: TaskBook): readonly SectionMetric[] {
  const all = book.all();
  const running = book.active().filter(({ run }) => run !== undefined);
  return [
    { name: 'tasks_running', help: 'tasks that run now', value: running.length },
    ...all.map(({ task, failedSinceMs }) => ({
      ...{ name: 'task_failed', help: '1 if the last due time of the task was not carried out' },
      ...{ labels: { task }, value: failedSinceMs === undefined ? 0 : 1 },
    })),
    ...all.flatMap(({ task, successMs }) =>
      successMs === undefined
        ? []
        : [
            {
              name: 'task_last_success_timestamp_seconds',
              help: 'end of the last successful run',
              labels: { task },
              value: Math.round(successMs / 1000),
            },
          ],
    ),
  ];
}
