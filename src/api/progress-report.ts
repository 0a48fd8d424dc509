import type { NodeId } from '../model/ids.ts';
import type { BehindCause } from '../model/progress.ts';

/** What a node has stated about itself, as the asked node knows it now. */
export interface ProgressReport {
  readonly node: NodeId;
  /** Absent: a voter has only passed on that the node is current. */
  readonly appliedIndex?: number | undefined;
  /** The facts of the asked node have all that happened on that node until this long ago. Absent: that is not known. */
  readonly ageMs?: number | undefined;
  /** The greatest `ageMs` while all works. */
  readonly ageLimitMs: number;
  /** The time since it last showed that it can write to its disk and get the log. */
  readonly ableAgoMs?: number | undefined;
  /** Why it cannot work; absent: it can. */
  readonly behind?: BehindCause | undefined;
  /** For how long a result or a failure has been waiting on it for the log. */
  readonly waitingMs?: number | undefined;
}

/** Whether the facts about the resources of that node may be shown as the present. */
export function isCurrent({ ageMs, ageLimitMs }: ProgressReport): boolean {
  return ageMs !== undefined && ageMs <= ageLimitMs;
}
