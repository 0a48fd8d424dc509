import type { NodeId, ResourceId } from '../../../model/ids.ts';
import type { LocalRun } from '../model/local-run.ts';
import type { PartSet } from '../model/part-set.ts';
import type { TaskRunEnd } from '../model.ts';

/** What the log contains about tasks. Each due time and each run is one entry, so that a second one can be refused. */
export type TaskCommand =
  /** The configuration has other tasks or schedules. */
  | { readonly kind: 'follow' }
  /** The schedule of a task is due. `isMissed`: the cluster could not run it in time. */
  | {
      readonly kind: 'due';
      readonly task: ResourceId;
      readonly dueMs: number;
      readonly isMissed: boolean;
      /** The task's run begins that much later. Since feature level 11. */
      readonly delayMs?: number;
    }
  /** A user wants it to run now. */
  | { readonly kind: 'run'; readonly task: ResourceId; readonly by: string }
  /** A user leaves out what waits, or the due times up to `untilMs`. */
  | {
      readonly kind: 'skip';
      readonly task: ResourceId;
      readonly untilMs: number | undefined;
      readonly by: string;
    }
  /** A user ends its run. */
  | { readonly kind: 'stop'; readonly task: ResourceId; readonly by: string }
  | {
      readonly kind: 'begin';
      readonly task: ResourceId;
      readonly node: NodeId;
      readonly incarnation: number;
    }
  /** The node of a run reports its end: none of its processes is left. */
  | ({ readonly kind: 'ended'; readonly task: ResourceId; readonly run: number } & TaskRunEnd)
  /** The incarnation of the node is proven to be over, and its runs with it. With `node`: its parts of that run. */
  | {
      readonly kind: 'lost';
      readonly task: ResourceId;
      readonly run: number;
      readonly node?: NodeId;
    }
  /** The wall clock was far ahead, and is right again: due times count from now on. */
  | { readonly kind: 'clock-back'; readonly task: ResourceId }
  /** A user runs the parts of the last run again that failed or did not finish. Since feature level 9, as the next ones. */
  | { readonly kind: 'resume'; readonly task: ResourceId; readonly by: string }
  /** The nodes that may run parts of a task from now on. Without `run`, the due time that waits begins. */
  | {
      readonly kind: 'spread';
      readonly task: ResourceId;
      readonly run: number | undefined;
      readonly nodes: readonly { readonly node: NodeId; readonly incarnation: number }[];
    }
  | PartsCommand
  | LocalCommand;

/** A node reports runs that it began without a quorum, oldest first. Only the last one may still run. Since feature level 16. */
export interface LocalCommand {
  readonly kind: 'local';
  readonly task: ResourceId;
  readonly node: NodeId;
  readonly incarnation: number;
  readonly runs: readonly LocalRun[];
}

/** A node reports parts that are over, and takes others. Many ends are one entry. */
export interface PartsCommand {
  readonly kind: 'parts';
  readonly task: ResourceId;
  readonly run: number;
  readonly node: NodeId;
  readonly incarnation: number;
  readonly ended: readonly PartsEnd[];
  /** The node takes parts until it has this number. */
  readonly want: number;
  /** Parts that may run there at the same time; it takes the others in advance. */
  readonly slots?: number;
  /** The reason of the first part that failed. */
  readonly reason?: string;
}

export interface PartsEnd {
  /** Index of the entry by which the node took them. */
  readonly taken: number;
  readonly parts: PartSet;
  /** stopped: ended on request or given back, so another node may run them. */
  readonly outcome: 'done' | 'failed' | 'stopped' | 'interrupted';
}
