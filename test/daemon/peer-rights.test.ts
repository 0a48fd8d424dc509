import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { PeerGate } from '../../src/daemon/peer-gate.ts';
import type { IncomingMessage } from '../../src/daemon/peer-rights.ts';
import { nodeId } from '../../src/model/ids.ts';
import { encodeFrame } from '../../src/runtime/net/frames.ts';
import { frameType, streamProtocol } from '../../src/runtime/net/stream-contract.ts';
import { createAuthority, fingerprint } from '../../src/runtime/pki/authority.ts';
import { LogCipher } from '../../src/runtime/pki/log-cipher.ts';
import type { NodeCredentials } from '../../src/runtime/pki/node-credentials.ts';
import { StoreWorld } from '../core/store/store-world.ts';
import {
  clusterUuid,
  makeCoordinationCredentials,
  makeCredentials,
  StreamHost,
} from '../runtime/net/stream-hosts.ts';
import { until } from '../runtime/net/until.ts';

const peerKinds = ['voter', 'learner', 'witness', 'coordination', 'discovery', 'removed'] as const;
type Peer = (typeof peerKinds)[number];

/** Written by hand, and not derived from the table of the product. */
const allowed: Readonly<Record<IncomingMessage['kind'] | 'sealed-snapshot' | 'unknown', string>> = {
  raft: 'voter learner witness',
  loss: 'voter learner witness',
  pair: 'voter learner witness',
  clock: 'voter learner witness',
  propose: 'voter learner witness',
  'read-request': 'voter learner',
  'read-index': 'voter learner witness',
  'term-request': 'voter learner',
  'term-reply': 'voter learner',
  'echo-request': 'voter learner witness',
  echo: 'voter learner witness',
  distances: 'voter learner witness',
  'log-health': 'voter learner witness',
  'feed-request': 'voter learner',
  feed: 'voter learner',
  'feed-end': 'voter learner',
  request: 'voter learner',
  response: 'voter learner',
  question: 'voter learner',
  'question-answered': 'voter learner witness',
  port: 'voter learner',
  'package-offer': 'voter learner',
  'package-version': 'voter learner',
  'package-chunk': 'voter learner',
  'package-state': 'voter learner witness',
  'authority-wanted': 'voter learner',
  'authority-key': 'voter learner',
  'authority-held': 'voter learner',
  'authority-copy': 'voter learner',
  'certificate-wanted': 'voter learner',
  certificate: 'voter learner',
  'log-key-wanted': 'voter learner',
  'log-key': 'voter learner',
  'log-keys-held': 'voter learner',
  'log-keys': 'voter learner',
  'sealed-snapshot-wanted': 'witness',
  'sealed-snapshot': '',
  unknown: '',
};

/** With the harmless contents that the gate reads. */
function messageOf(kind: string, node: string): object {
  const command = { kind: 'leave', node, incarnation: 1 };
  return { kind, message: { kind: 'timeout-now', term: 1 }, command, line: 0 };
}

let agent: StreamHost;
let gate: PeerGate;
let answers = 0;
const credentials = new Map<Peer, NodeCredentials>();

beforeAll(async () => {
  const authority = await createAuthority(clusterUuid);
  for (const name of ['voter', 'learner', 'witness', 'removed'] as const) {
    credentials.set(name, await makeCredentials(authority, name));
  }
  const ofVoter = credentials.get('voter') as NodeCredentials;
  credentials.set('coordination', await makeCoordinationCredentials(authority, 'voter', ofVoter));
  const peers = (['voter', 'learner', 'witness'] as const).map((name, at) => ({
    node: nodeId(name),
    number: at + 2,
    addresses: [],
    fingerprints: [fingerprint(credentials.get(name)?.certificatePem ?? '')],
    ...(name === 'witness' ? { isSharedWitness: true as const } : {}),
  }));
  agent = await StreamHost.start('alpha', await makeCredentials(authority, 'alpha'));
  agent.streams.configure(peers);
  const configuration = { voters: ['alpha', 'voter', 'witness'].map(nodeId), learners: [] };
  const head = { index: 1, term: 1, configuration, configurationIndex: 1 };
  const { state } = new StoreWorld();
  gate = new PeerGate({
    node: () => ({ state, raft: { leadingTerm: 1, snapshotHead: () => head } }),
    peers: () => peers,
    voters: () => configuration.voters,
    cipher: () => new LogCipher(Buffer.alloc(32)),
    transmit: () => {
      answers += 1;
      return true;
    },
    onRefused: () => {},
    nowMs: () => 0,
  });
});

afterAll(() => agent.streams.close());

/** Sends one message of each kind to the port of the agent. Returns the kinds that have an effect there. */
async function accepted(peer: Peer): Promise<readonly string[]> {
  const own = credentials.get(peer);
  const socket = connect({
    host: '127.0.0.1',
    port: agent.links[0]?.port ?? 0,
    rejectUnauthorized: false,
    ALPNProtocols: [streamProtocol],
    ...(own === undefined ? {} : { cert: own.certificatePem, key: own.keyPem }),
  });
  const kinds = Object.keys(allowed);
  const refusals = agent.refused.length;
  socket.on('error', () => {}).resume();
  for (const kind of kinds) {
    socket.write(encodeFrame(frameType.message, JSON.stringify(messageOf(kind, peer))));
  }
  await until(() => agent.received.length === kinds.length || socket.closed);
  expect(socket.closed).toBe(agent.refused.length > refusals);
  socket.destroy();
  return agent.received.splice(0).flatMap(({ peer: from, message }) => {
    const before = answers;
    const hasEffect = gate.receive(from, message) !== undefined || answers > before;
    return hasEffect ? [(message as IncomingMessage).kind] : [];
  });
}

describe('who may send what to an agent', () => {
  it.each(peerKinds)('each kind of message from the kind of peer "%s"', async (peer) => {
    const wanted = Object.entries(allowed).filter(([, who]) => who.split(' ').includes(peer));
    expect(await accepted(peer)).toEqual(wanted.map(([kind]) => kind));
  });
});
