import type { PeerMessage } from '../core/node/peer-message.ts';
import type { AgentMessage } from './peer-requests.ts';
import type { SnapshotWanted } from './sealed-snapshots.ts';

/**
 * The members that have a stream to an agent. No other peer has one: a removed node and the coordination process have
 * certificates that the port refuses (`judgeCertificate`), and the discovery process has none.
 */
export type PeerKind = 'voter' | 'learner' | 'shared-witness';

/** Every message that an agent accepts from a peer. */
export type IncomingMessage = PeerMessage | AgentMessage | SnapshotWanted;

const nodes: readonly PeerKind[] = ['voter', 'learner'];
const members: readonly PeerKind[] = ['voter', 'learner', 'shared-witness'];

/**
 * Who may send what. `PeerGate` enforces it, and also checks the contents of `raft` and `propose` of a shared witness.
 * Nodes have root on each other; a shared witness must get neither that nor a secret (docs/dev/adr/0069).
 */
const senders: Readonly<Record<IncomingMessage['kind'], readonly PeerKind[]>> = {
  raft: members,
  loss: members,
  pair: members,
  clock: members,
  propose: members,
  'read-request': nodes,
  'read-index': members,
  'term-request': nodes,
  'term-reply': nodes,
  'echo-request': members,
  echo: members,
  distances: members,
  'log-health': members,
  'feed-request': nodes,
  feed: nodes,
  'feed-end': nodes,
  request: nodes,
  response: nodes,
  question: nodes,
  'question-answered': members,
  port: nodes,
  'package-offer': nodes,
  'package-version': nodes,
  'package-chunk': nodes,
  'package-state': members,
  'authority-wanted': nodes,
  'authority-key': nodes,
  'authority-held': nodes,
  'authority-copy': nodes,
  'certificate-wanted': nodes,
  certificate: nodes,
  'log-key-wanted': nodes,
  'log-key': nodes,
  'log-keys-held': nodes,
  'log-keys': nodes,
  'sealed-snapshot-wanted': ['shared-witness'],
};

/** The kinds of peers that may send a message of this kind: none if it is unknown, as that of a newer program is. */
export function sendersOf(kind: unknown): readonly PeerKind[] {
  const isKnown = typeof kind === 'string' && Object.hasOwn(senders, kind);
  return isKnown ? senders[kind as IncomingMessage['kind']] : [];
}
