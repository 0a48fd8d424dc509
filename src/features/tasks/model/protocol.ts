import { PortProtocol } from '../../../model/port-protocol.ts';
import type { DueAnswer, DueQuestion, PartId, TaskOrder, TaskRunEnd } from '../model.ts';
import type { LocalRun } from './local-run.ts';

export type TaskCall =
  /** The node starts or ends a run; each start is answered once by `ended`. */
  | TaskOrder
  | LocalCall
  /** When are schedules due next? Answered by `dues`. */
  | { readonly kind: 'find-dues'; readonly questions: readonly DueQuestion[] };

/** About runs without a quorum, which the host keeps apart from those of the log. */
export type LocalCall =
  /** Answered by `local-runs`. */
  | { readonly kind: 'load-local' }
  /** Replaces the runs that the host keeps across a boot. It may forget the files of all others. */
  | { readonly kind: 'save-local'; readonly runs: readonly LocalRun[] }
  /** Each start is answered once by `local-ended`. */
  | { readonly kind: 'local'; readonly order: TaskOrder };

export type TaskAnswer =
  /** `begun`: the numbers of those that have begun since the host booted. */
  | {
      readonly kind: 'local-runs';
      readonly runs: readonly LocalRun[];
      readonly begun: readonly number[];
    }
  | { readonly kind: 'local-ended'; readonly run: number; readonly end: TaskRunEnd }
  /** A run or one part of it is over on this host, with all its processes. */
  | {
      readonly kind: 'ended';
      readonly run: number;
      readonly part: PartId | undefined;
      readonly end: TaskRunEnd;
    }
  | { readonly kind: 'dues'; readonly dues: readonly DueAnswer[] };

export const taskProtocol: PortProtocol<TaskCall, TaskAnswer> = new PortProtocol('tasks');
