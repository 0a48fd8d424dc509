import type { EventTexts } from '../../model/event.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';

declare module '../../model/event.ts' {
  interface Happenings {
    readonly tasks: TaskHappening;
  }
}

type TaskHappening =
  /** A due time of a task was not carried out, and no further attempt follows. */
  | {
      readonly kind: 'task-failed';
      readonly task: ResourceId;
      /** Undefined: it never ran. */
      readonly node: NodeId | undefined;
      readonly run: number | undefined;
      readonly text: string;
    }
  /** The first success after a failure. */
  | { readonly kind: 'task-works'; readonly task: ResourceId };

export const eventTexts: EventTexts<TaskHappening> = {
  'task-failed': ({ task, node, text }) =>
    `task ${task} failed${node === undefined ? '' : ` on ${node}`}: ${text}`,
  'task-works': ({ task }) => `task ${task} works again`,
};
