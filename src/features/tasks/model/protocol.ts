import { PortProtocol } from '../../../model/port-protocol.ts';
import type { DueAnswer, DueQuestion, PartId, TaskOrder, TaskRunEnd } from '../model.ts';

export type TaskCall =
  /** The node starts or ends a run; each start is answered once by `ended`. */
  | TaskOrder
  /** The leader asks when schedules are due next; answered by `dues`. */
  | { readonly kind: 'find-dues'; readonly questions: readonly DueQuestion[] };

export type TaskAnswer =
  /** A run or one part of it is over on this host, with all its processes. */
  | {
      readonly kind: 'ended';
      readonly run: number;
      readonly part: PartId | undefined;
      readonly end: TaskRunEnd;
    }
  | { readonly kind: 'dues'; readonly dues: readonly DueAnswer[] };

export const taskProtocol: PortProtocol<TaskCall, TaskAnswer> = new PortProtocol('tasks');
