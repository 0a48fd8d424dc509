import type { SectionMetric } from '../../model/section-metric.ts';
import type { Section } from '../../sections/section.ts';
import type { TaskStatus } from './model.ts';
import { applyTask } from './state/apply-task.ts';
import { requests } from './state/requests.ts';
import { TaskBook } from './state/task-book.ts';
import type { TaskCommand } from './state/task-command.ts';
import { TaskLeader } from './state/task-leader.ts';

/** Commands that the cluster runs at given times: which are due, which run, and how the last ones ended. */
export const tasks: Section<TaskBook, TaskCommand, TaskStatus, TaskLeader> = {
  name: 'tasks',
  level: 7,
  requests,

  empty: () => new TaskBook(),
  apply: applyTask,
  save: (book) => book.all(),
  load(book, items): void {
    for (const item of items) book.put(item);
  },
  lead: () => new TaskLeader(),
  metrics: (book) => (book.size === 0 ? [] : metricsOf(book)),
};

function metricsOf(book: TaskBook): readonly SectionMetric[] {
  const all = book.all();
  const running = book.active().filter(({ run }) => run !== undefined);
  return [
    { name: 'tasks_running', help: 'tasks that run now', value: running.length },
    ...all.map(({ task, failedSinceMs }) => ({
      name: 'task_failed',
      help: '1 if the last due time of the task was not carried out',
      labels: { task },
      value: failedSinceMs === undefined ? 0 : 1,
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
