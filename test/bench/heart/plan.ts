import { createHash } from 'node:crypto';
import type { AgentToHeart } from '../../../src/core/membership/heart-protocol.ts';
import { ROUNDS_PER_LEASE } from '../../../src/core/membership/lease.ts';
import { marginMs } from '../../../src/core/membership/margin.ts';
import { defaultOptions } from '../../../src/model/config.ts';
import { linkId, type NodeId, nodeId } from '../../../src/model/ids.ts';
import { detectMinMsOf } from '../../../src/model/quorum/cluster-size.ts';
import type { MemberAddress } from '../../../src/model/status.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';

export const NODES = 1000;
export const clusterId = '6f1f3a52-0c57-4d0e-9d41-7c2b8f6a1e03';

export interface PlannedNode {
  readonly node: NodeId;
  readonly number: number;
  readonly addresses: readonly MemberAddress[];
  /** The secret of this node and the voter. */
  readonly pairSecretBase64: string;
}

/** The node with this number, which has two loopback addresses. The first one is the voter. */
export function plannedNode(number: number, port: number): PlannedNode {
  const addresses = [0, 1].map((link) => ({
    link: linkId(`net${link}`),
    host: `127.${70 + link}.${Math.floor(number / 200)}.${1 + (number % 200)}`,
    port,
  }));
  const pairSecretBase64 = createHash('sha256').update(`bench ${number}`).digest('base64');
  return { node: nodeId(`node-${number}`), number, addresses, pairSecretBase64 };
}

export function plannedNodes(port: number): readonly PlannedNode[] {
  return Array.from({ length: NODES }, (_, at) => plannedNode(at + 1, port));
}

/** What an agent with the default settings says to its heart when all `members` have joined. */
export function agentMessages(members: readonly PlannedNode[]): readonly AgentToHeart[] {
  const { detectMaxMs, selfStopMs, agentGraceMs } = defaultOptions;
  const detectMinMs = detectMinMsOf(defaultOptions, FEATURE_LEVEL, NODES);
  const timing = {
    intervalMs: detectMinMs / ROUNDS_PER_LEASE,
    marginMs: marginMs(detectMaxMs, selfStopMs),
    detectMinMs,
    detectMaxMs,
    selfStopMs,
    agentGraceMs,
  };
  const peers = members.map(({ node, addresses }) => ({ node, addresses }));
  const facts = members.map(({ node, number }) => ({ node, incarnation: number, lost: false }));
  return [
    { kind: 'hello', promises: [], floor: 0 },
    { kind: 'configure', peers, timing, onLeaseLost: 'stop', takesTurns: true, isLarge: true },
    { kind: 'voters', configuration: 1, voters: [plannedNode(1, 0).node] },
    { kind: 'applied', index: NODES, members: facts },
  ];
}
