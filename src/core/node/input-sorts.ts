import type { NodeInput } from './node-io.ts';
import type { PeerMessage } from './peer-message.ts';

/**
 * - `routine`: comes several times a second while nothing happens. Nothing follows from it, unless there is news.
 * - `log`, `host`: many come together when many services change, so the parts act once on all of them.
 * - `other`: the parts have acted on all earlier inputs, and act on this one immediately.
 */
export type InputSort = 'routine' | 'log' | 'host' | 'other';

export function sortOf(input: NodeInput): InputSort {
  switch (input.kind) {
    case 'wake':
    case 'turn-ended':
    case 'disk-checked':
      return 'routine';
    case 'heart':
      return input.message.kind === 'ping' ? 'routine' : 'other';
    case 'persisted':
      return 'log';
    case 'operation-done':
    case 'port-answer':
    case 'ended':
      return 'host';
    case 'message':
      return sortOfMessage(input.message);
    default:
      return 'other';
  }
}

function sortOfMessage(message: PeerMessage): InputSort {
  if (message.kind === 'propose') return 'log';
  if (message.kind !== 'raft') return message.kind.startsWith('echo') ? 'routine' : 'other';
  const { kind } = message.message;
  if (kind === 'heartbeat' || kind === 'heartbeat-reply') return 'routine';
  return kind.startsWith('append') || kind.startsWith('commit') ? 'log' : 'other';
}
