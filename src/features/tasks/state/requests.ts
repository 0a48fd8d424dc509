import { readName } from '../../../model/arguments/readers.ts';
import { type ResourceId, resourceId } from '../../../model/ids.ts';
import {
  readRequest,
  type SectionRequest,
  type SectionWrite,
  type WriteAround,
  writeRequest,
} from '../../../sections/section-request.ts';
import { type TaskStatus, tasksById } from '../model.ts';
import { partsToResume, runsAlready } from './apply-task.ts';
import type { TaskBook } from './task-book.ts';
import type { TaskCommand } from './task-command.ts';
import type { TaskLeader } from './task-leader.ts';

type Write = SectionWrite<TaskCommand>;

const args = { task: { read: (value: unknown) => resourceId(readName(value, 'task')) } };

export const requests: Readonly<Record<string, SectionRequest<TaskBook, TaskCommand, TaskLeader>>> =
  {
    list: readRequest({
      role: 'view',
      means: 'each task: its present `run`, what is `waiting`, and its last `ends`',
      read: (book) => book.all(),
    }),
    // `LocalWork` answers it, from the memory of the node.
    local: readRequest({
      role: 'view',
      means:
        'the runs that the asked node began without a quorum, and whose end is not recorded yet. It needs no quorum',
      read: () => [],
    }),
    run: writeRequest({
      role: 'operate',
      args,
      text: ({ task }) => `run task ${task}`,
      write: (book, { task }, around) =>
        refuseUnknown(task, around) ??
        refuseRunning(book.get(task)) ??
        append({ kind: 'run', task, by: around.by }),
    }),
    resume: writeRequest({
      role: 'operate',
      args,
      means: '`done`. The parts of the last run begin again that failed or did not finish',
      text: ({ task }) => `resume task ${task}`,
      write: (book, { task }, around) => {
        const status = book.get(task);
        const refusal = refuseUnknown(task, around) ?? refuseRunning(status);
        if (refusal !== undefined) return refusal;
        if (status === undefined) return refuse('not-found', `${task} has never run`);
        const parts = partsToResume(status);
        return typeof parts === 'string'
          ? refuse('not-found', parts, `holdfast task history ${task}`)
          : append({ kind: 'resume', task, by: around.by });
      },
    }),
    skip: writeRequest({
      role: 'operate',
      args,
      means: '`done`. What waits is left out, else the next due time',
      text: ({ task }) => `leave out the next run of task ${task}`,
      write: (book, { task }, around) => {
        const untilMs = around.leader?.nextOf(task);
        const isDue = book.get(task)?.waiting !== undefined || untilMs !== undefined;
        return (
          refuseUnknown(task, around) ??
          (isDue
            ? append({ kind: 'skip', task, untilMs, by: around.by })
            : refuse('not-found', `${task} has no due time`))
        );
      },
    }),
    stop: writeRequest({
      role: 'operate',
      args,
      text: ({ task }) => `stop task ${task}`,
      write: (book, { task }, around) =>
        book.get(task)?.run === undefined
          ? (refuseUnknown(task, around) ?? refuse('not-found', `${task} is not running`))
          : append({ kind: 'stop', task, by: around.by }),
    }),
  };

function refuseUnknown(task: ResourceId, { config }: WriteAround<TaskLeader>): Write | undefined {
  if (tasksById(config).has(task)) return undefined;
  return refuse('not-found', `there is no task ${task}`, 'holdfast task list');
}

function refuseRunning(status: TaskStatus | undefined): Write | undefined {
  if (status?.run === undefined) return undefined;
  const { task, run } = status;
  return refuse('exists', `${task}: ${runsAlready(run)}`, `holdfast task stop ${task}`);
}

function append(command: TaskCommand): Write {
  return { kind: 'append', command };
}

function refuse(code: 'not-found' | 'exists', message: string, hint?: string): Write {
  return { kind: 'refuse', code, message, ...(hint === undefined ? {} : { hint }) };
}
