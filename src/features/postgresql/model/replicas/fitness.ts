import type { NodeId } from '../../../../model/ids.ts';
import type { UnfitCause } from '../../../../model/status.ts';
import { bytesText } from '../../../../model/text/amount.ts';
import type { CopyReport, CopyState, ReplicaSet } from './replica-set.ts';

/** A replica that has more than this to apply gets no readers. Its primary applies this limit, and reports the result. */
export const LAG_MAX_BYTES: number = 16 << 20;

export type CauseKind = Exclude<CopyState, 'streaming'> | 'catching-up' | 'lagging';

const reasons: Readonly<Record<Exclude<CauseKind, 'lagging'>, string>> = {
  stopped: 'its server is not running yet',
  starting: 'its server is starting',
  primary: 'it is not a replica yet',
  waiting: 'it is not connected to the primary',
  rewinding: 'it is being rewound',
  copying: 'it is copying the primary',
  blocked: 'its data does not fit that of the primary',
  'catching-up': 'it is catching up',
};

/** Why readers should not use a replica. */
export function unfitCause(
  { copies, origin }: ReplicaSet,
  node: NodeId,
  primary: NodeId | undefined,
): (UnfitCause & { readonly kind: CauseKind }) | undefined {
  if (origin === undefined) return undefined;
  const { state = 'starting', counts } = copies[node] ?? {};
  const { lags, lagging } = copies[primary ?? ''] ?? {};
  if (state !== 'streaming') return { kind: state };
  if (!counts) return { kind: 'catching-up' };
  return lagging?.includes(node) ? { kind: 'lagging', bytes: lags?.[node] ?? 0 } : undefined;
}

export function causeText({ kind, bytes = 0 }: UnfitCause): string | undefined {
  if (kind === 'lagging')
    return bytes < LAG_MAX_BYTES ? 'it has stopped taking WAL' : `it is ${bytesText(bytes)} behind`;
  return Object.entries(reasons).find(([it]) => it === kind)?.[1];
}

/** Whether a replica is being copied or rewound, or is catching up after that. */
export function isBeingRepaired(report: CopyReport | undefined): boolean {
  if (report === undefined || report.trouble !== undefined) return false;
  return !report.counts && report.state !== 'stopped';
}
