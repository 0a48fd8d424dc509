import { addMs, type Instant } from '../../base/instant.ts';
import type { Command } from '../../model/command.ts';
import type { NodeId } from '../../model/ids.ts';
import { gateNameOf } from '../../model/lease/gate-number.ts';
import type { Progress } from '../../model/nodes/progress.ts';
import { isLargeCluster } from '../../model/quorum/cluster-size.ts';
import type { AgentToHeart, HeartView, PeerView } from '../membership/heart-protocol.ts';
import type { RaftInput } from '../raft/contract.ts';
import type { Raft } from '../raft/raft.ts';
import type { ClusterState } from '../store/cluster-state.ts';
import type { DiskWrite, NodeEffect } from './node-io.ts';
import type { PeerMessage } from './peer-message.ts';

/** A command before the leader has added its wall clock. */
export type Unstamped<C> = C extends unknown ? Omit<C, 'atMs'> : never;

export type Silence = Pick<Extract<Command, { readonly kind: 'lost' }>, 'silentMs'>;

/** What the parts of a node share within one step. */
export interface NodeContext {
  readonly self: NodeId;
  readonly version: string;
  /** The highest feature level that this program knows. */
  readonly level: number;
  readonly raft: Raft;
  /** The applied state; a new object after a snapshot was received. */
  readonly state: ClusterState;
  readonly now: Instant;
  /** Wall clock of the leader, by which all times in the state are meant, in ms since 1970. */
  readonly wallMs: number;
  /** How far the wall clock of a peer is ahead of that of this node; undefined: not known. */
  readonly clockAheadMs: (peer: NodeId) => number | undefined;
  /** For a command that ends an incarnation of a peer: how long ago this node last heard that. */
  readonly silenceOf: (peer: NodeId, incarnation: number) => Silence;
  /** Whether a peer has reported that its log is not whole, so that it does not vote. */
  readonly peerAbstains: (peer: NodeId) => boolean;
  /** Incarnation of this node; 0 while it is no member. */
  readonly incarnation: number;
  /** The lease has ended, and the heart has frozen the exclusive resources and removed their addresses. */
  readonly isPaused: boolean;
  /** This node leads and has applied all entries of earlier leaders, so its facts are complete. */
  readonly isLeading: boolean;
  /** The heart's last report; undefined before the first one. */
  readonly view: HeartView | undefined;
  /** For how long nothing has been committed although something waits for it. */
  readonly stalledMs: number | undefined;
  emit(effect: NodeEffect): void;
  send(to: NodeId, message: PeerMessage): void;
  toHeart(message: AgentToHeart): void;
  /** Leader only: appends commands to the log. Returns the index of the first, or undefined if that is impossible now. */
  append(...commands: readonly Unstamped<Command>[]): number | undefined;
  /** The same without a pause after refusals (`RefusedEntries`): for commands of clients and other nodes, and for queues. */
  appendNow(...commands: readonly Unstamped<Command>[]): number | undefined;
  raftStep(input: RaftInput): void;
  /** Makes all parts look at the state again at the end of this step. */
  changed(): void;
  /** Writes to the disk; calls `done` once the write is durable, in the order of the writes. */
  persist(write: DiskWrite, done: () => void): void;
}

/** Whether this node's heart hears the peer, and the peer has a working agent. */
export function isHeard(context: NodeContext, node: NodeId): boolean {
  if (node === context.self) return true;
  return peerView(context, node)?.heard ?? false;
}

/** Whether this node is paused or cut off. A check that fails in that time says nothing about a resource. */
export function isInterrupted({ isPaused, raft, view }: NodeContext): boolean {
  if (isPaused || view?.leaseMs === undefined) return true;
  // A node whose TCP port is blocked has no leader either, and still serves its clients.
  return raft.leader === undefined && view.progress?.behind !== 'stream';
}

/** Whether this node's heart watches a peer, and does not hear it. A worker of a large cluster does not watch other workers. */
export function isSilent(context: NodeContext, node: NodeId): boolean {
  return peerView(context, node)?.heard === false;
}

/** Whether the vote of a node can be relied on. */
export function canVote(context: NodeContext, node: NodeId): boolean {
  const isMarked = context.state.member(node)?.behind !== undefined;
  if (isMarked && progressOf(context, node)?.behind !== undefined) return false;
  return isHeard(context, node) && !context.peerAbstains(node);
}

/** Whether the log marks a node as behind, or the node states that itself. */
export function isBehind(context: NodeContext, node: NodeId): boolean {
  return (context.state.member(node)?.behind ?? progressOf(context, node)?.behind) !== undefined;
}

/** R17, R19: the log of this node is not whole, so it votes on nothing, and does not act on its state. */
export function abstains({ raft }: Pick<NodeContext, 'raft'>): boolean {
  return raft.condition === 'damaged' || raft.condition === 'differs';
}

export function isLarge({ state }: Pick<NodeContext, 'state'>): boolean {
  return isLargeCluster(state.level, state.memberCount);
}

/** Whether this node has no vote in a large cluster, so that it has contact only with the voters. */
export function isWorker(context: NodeContext): boolean {
  if (!isLarge(context)) return false;
  const { voters } = context.raft.configurationStatus().configuration;
  return voters.length > 0 && !voters.includes(context.self);
}

const peersByName = new WeakMap<HeartView, ReadonlyMap<NodeId, PeerView>>();

/** What the heart reports of a peer; undefined: it does not watch it. */
export function peerView(
  { view }: { readonly view: HeartView | undefined },
  node: NodeId,
): PeerView | undefined {
  if (view === undefined) return undefined;
  const peers = peersByName.get(view) ?? new Map(view.peers.map((peer) => [peer.node, peer]));
  peersByName.set(view, peers);
  return peers.get(node);
}

/** The last statement of a node, which may be this one, or silent by now. Undefined: not watched, or of an older version. */
export function progressOf(
  context: Pick<NodeContext, 'view' | 'self'>,
  node: NodeId,
): Progress | undefined {
  return node === context.self ? context.view?.progress : peerView(context, node)?.progress;
}

/** The round trip on the best path to a peer, in ms; undefined: it is not heard, or not measured yet. */
export function roundTripMs(context: NodeContext, node: NodeId | undefined): number | undefined {
  const peer = node === undefined ? undefined : peerView(context, node);
  const times = peer?.heard ? peer.links.flatMap(({ up, rttMs }) => (up ? (rttMs ?? []) : [])) : [];
  return times.length === 0 ? undefined : Math.min(...times);
}

export function later(context: NodeContext, ms: number): Instant {
  return addMs(context.now, ms);
}

/** An operation or a run as its host needs it, which finds the gate by the incarnation. */
export function forHost<
  T extends { readonly incarnation: number; readonly keeps?: boolean | undefined },
>(work: T, { state, self }: NodeContext): T {
  const incarnation = gateNameOf(state.member(self), work.incarnation, work.keeps);
  return incarnation === work.incarnation ? work : { ...work, incarnation };
}
