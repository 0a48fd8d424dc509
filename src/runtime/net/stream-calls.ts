import { compareText } from '../../base/order.ts';
import type { StreamMember } from './stream-contract.ts';

/**
 * When this node calls a peer.
 * - first: as soon as there is no stream.
 * - second: only if the peer has not called for a moment.
 * - late: a voter leaves it to the worker, and calls only one that may not know that this node votes.
 * - on-demand: a worker calls another one when it has a message for it, and ends the stream when that is idle.
 */
export type Calls = 'first' | 'second' | 'late' | 'on-demand';

type End = Pick<StreamMember, 'node' | 'isWorker'>;

export function callsOf(self: End, peer: End): Calls {
  if (self.isWorker === true) return peer.isWorker === true ? 'on-demand' : 'first';
  if (peer.isWorker === true) return 'late';
  return compareText(self.node, peer.node) < 0 ? 'first' : 'second';
}
