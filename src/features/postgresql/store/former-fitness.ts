/* Below feature level 29 the state holds these sentences, and follows this limit. Stored logs are applied by them, so they never change. */

import type { NodeId } from '../../../model/ids.ts';
import { bytesText } from '../../../model/text/amount.ts';
import type { CopyState, ReplicaSet } from '../model/replicas/replica-set.ts';

const LAG_MAX_BYTES = 16 << 20;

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

export function formerReason(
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
