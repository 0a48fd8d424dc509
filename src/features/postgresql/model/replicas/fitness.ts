import type { NodeId } from '../../../../model/ids.ts';
import { bytesText } from '../../../../model/text/amount.ts';
import type { CopyReport, CopyState, ReplicaSet } from './replica-set.ts';

/** A replica that has more than this to apply gets no readers. */
export const LAG_MAX_BYTES: number = 16 << 20;

const reasons: Readonly<Record<CopyState, string | undefined>> = {
  stopped: 'its server is not running yet',
  starting: 'its server is starting',
  primary: 'it is not a replica yet',
  streaming: undefined,
  waiting: 'it is not connected to the primary',
  rewinding: 'it is being rewound',
  copying: 'it is copying the primary',
  blocked: 'its data does not fit that of the primary',
};

/** Why readers should not use a replica. */
export function whyUnfit(
  { copies, origin }: ReplicaSet,
  node: NodeId,
  primary: NodeId | undefined,
): string | undefined {
  if (origin === undefined) return undefined;
  const { state = 'starting', counts } = copies[node] ?? {};
  const lag = copies[primary ?? '']?.lags?.[node] ?? 0;
  if (reasons[state] !== undefined) return reasons[state];
  if (!counts) return 'it is catching up';
  return lag > LAG_MAX_BYTES ? `it is ${bytesText(lag)} behind` : undefined;
}

/** Whether a replica is being copied or rewound, or is catching up after that. */
export function isBeingRepaired(report: CopyReport | undefined): boolean {
  if (report === undefined || report.trouble !== undefined) return false;
  return !report.counts && report.state !== 'stopped';
}
