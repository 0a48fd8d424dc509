import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { PeerMessage } from '../../../src/features/coordination/core/contract.ts';
import type { CoordinationFile } from '../../../src/features/coordination/model.ts';
import { PeerStreams } from '../../../src/features/coordination/process/peer-streams.ts';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import {
  type CertificateAndKey,
  createAuthority,
  fingerprint,
} from '../../../src/runtime/pki/authority.ts';
import type { NodeCredentials } from '../../../src/runtime/pki/node-credentials.ts';
import {
  clusterUuid,
  freeTcpPort,
  makeCoordinationCredentials,
  makeCredentials,
} from './stream-hosts.ts';
import { until } from './until.ts';

const alpha = nodeId('alpha');
const beta = nodeId('beta');
const hosts: ReadonlyMap<NodeId, readonly string[]> = new Map([
  [alpha, ['127.0.2.1', '127.0.3.1']],
  [beta, ['127.0.2.2', '127.0.3.2']],
]);

let authority: CertificateAndKey;
let peerPort = 0;
beforeAll(async () => {
  authority = await createAuthority(clusterUuid);
  peerPort = await freeTcpPort('127.0.2.1');
});

const servers: Server[] = [];
afterEach(async () => {
  await Promise.all(servers.splice(0).map(({ streams }) => streams.close()));
});

function fileOf(node: NodeId): CoordinationFile {
  const members = [...hosts].map(([name, addresses], i) => ({
    node: name,
    number: i + 1,
    hosts: addresses,
    votes: true,
  }));
  return {
    format: 1,
    clusterId: clusterUuid,
    cluster: 'test',
    node,
    group: { id: 1 },
    members,
    peerPort,
    dataDirectory: '',
    credentialsDirectory: '',
    adminSocket: '',
    clients: { listen: [], port: 2181 },
    limits: {
      connections: 1,
      sessions: 1,
      memoryBytes: 1,
      requestBytes: 1,
      sessionMinMs: 1,
      sessionMaxMs: 1,
    },
  };
}

interface Server {
  readonly streams: PeerStreams;
  readonly events: string[];
  readonly received: PeerMessage[];
}

/** `pinned`: the certificate of each node that counts. */
async function start(
  node: NodeId,
  own?: NodeCredentials,
  pinned?: ReadonlyMap<NodeId, NodeCredentials>,
): Promise<Server> {
  const events: string[] = [];
  const received: PeerMessage[] = [];
  const file = fileOf(node);
  const members = file.members.map((member) => {
    const pem = pinned?.get(member.node)?.certificatePem;
    return pem === undefined ? member : { ...member, fingerprint: fingerprint(pem) };
  });
  const streams = new PeerStreams({
    file: { ...file, members },
    credentials: own ?? (await makeCredentials(authority, node)),
    onMessage: (_, message) => received.push(message),
    onUp: (peer) => events.push(`up ${peer}`),
    onDown: (peer) => events.push(`down ${peer}`),
    onRefused: ({ refusal }) => events.push(refusal),
  });
  await streams.start();
  const server = { streams, events, received };
  servers.push(server);
  return server;
}

describe('streams between servers of the coordination service', () => {
  test.each([
    ['of its node', 'up beta'],
    ['of a former node of the same name', 'certificate-replaced'],
    ['made with the CA key alone', 'no-identity'],
  ])('with the certificate of a process %s: %s', async (whose, event) => {
    const ofAlpha = await makeCredentials(authority, alpha);
    const ofBeta = await makeCredentials(authority, beta);
    const pinned = new Map([
      [alpha, ofAlpha],
      [beta, ofBeta],
    ]);
    const other = await makeCredentials(authority, beta);
    const forged = whose.includes('CA key') ? { ...ofBeta, keyPem: other.keyPem } : other;
    const ofNode = whose === 'of its node' ? ofBeta : forged;
    // Alpha has not changed to a certificate of its own yet.
    const a = await start(alpha, ofAlpha, pinned);
    await start(beta, await makeCoordinationCredentials(authority, beta, ofNode), pinned);
    expect(await until(() => a.events[0])).toBe(event);
  });

  test('carry messages of Raft and batches, in order', async () => {
    const a = await start(alpha);
    const b = await start(beta);
    await until(() => a.events.length > 0 && b.events.length > 0);
    const messages: readonly PeerMessage[] = [
      { kind: 'batch', group: Buffer.from('operations') },
      {
        kind: 'append',
        term: 3,
        previousIndex: 1,
        previousTerm: 1,
        commit: 1,
        entries: [{ kind: 'command', index: 2, term: 3, command: Buffer.alloc(2 << 20, 5) }],
      },
      { kind: 'heartbeat', term: 3, commit: 1, round: 0 },
    ];
    for (const message of messages) a.streams.send(beta, message);
    await until(() => b.received.length === 3);
    expect(b.received).toEqual(messages);
  });

  test('say at both ends, long before a timeout, that the other process has ended', async () => {
    for (const [first, second] of [
      [alpha, beta],
      [beta, alpha],
    ] as const) {
      const stays = await start(first);
      const ends = await start(second);
      await until(() => stays.events.length > 0 && ends.events.length > 0);
      const begunMs = performance.now();
      await ends.streams.close();
      await until(() => stays.events.includes(`down ${second}`));
      expect(performance.now() - begunMs).toBeLessThan(900);
      expect(stays.events).toEqual([`up ${second}`, `down ${second}`]);
      await stays.streams.close();
    }
  });
});
