import type { NodeId } from '../model/ids.ts';
import type { BehindCause } from '../model/nodes/progress.ts';
import type { StatusReport } from './requests.ts';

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
  /** Its recent writes to the disk took a second or more each. */
  readonly hasSlowDisk?: true | undefined;
}

/** Whether the facts about the resources of that node may be shown as the present. */
export function isCurrent({ ageMs, ageLimitMs }: ProgressReport): boolean {
  return ageMs !== undefined && ageMs <= ageLimitMs;
}

/** Why a node says that it cannot work. Undefined also for a silent one, because its last statement is old. */
export function causeOf(
  { progress = [], peers }: Pick<StatusReport, 'progress' | 'peers'>,
  node: NodeId,
): BehindCause | undefined {
  const cause = behindIn(progress).get(node);
  if (cause === undefined) return undefined;
  return peers.some((peer) => peer.node === node && !peer.heard) ? undefined : cause;
}

const behindByNode = new WeakMap<object, ReadonlyMap<NodeId, BehindCause | undefined>>();

function behindIn(
  reports: readonly ProgressReport[],
): ReadonlyMap<NodeId, BehindCause | undefined> {
  const known =
    behindByNode.get(reports) ?? new Map(reports.map(({ node, behind }) => [node, behind]));
  behindByNode.set(reports, known);
  return known;
}
