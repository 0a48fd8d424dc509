/**
 * The facts of a status are those of the log, and nothing is written there without a quorum. Screens must not repeat
 * them as if they were the present: they show what the asked node knows of itself, and "unknown" for nodes of which it
 * has no news.
 */

import { beyondLease } from '../model/beyond-lease.ts';
import { mayHaveMadeWay } from '../model/fencing.ts';
import { hearsHalf } from '../model/half-of-voters.ts';
import { isExclusive, type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { settingsOf } from '../model/resource-settings.ts';
import { primitiveById } from '../model/resources.ts';
import { type InstanceStatus, type MemberStatus, type Order, openStarts } from '../model/status.ts';
import { mayOverlap, mayStillRun } from '../model/takeover-needs.ts';
import { quorumState } from './quorum.ts';
import { presentNodes } from './redundancy.ts';
import type { PeerReport, StatusReport } from './requests.ts';

/** The instances and unanswered orders of the asked node, as it knows them itself. */
export interface OwnReport {
  readonly instances: readonly InstanceStatus[];
  readonly orders: readonly Order[];
}

/** A node that is silent for this long is normally lost; the voters wait longer after their start or late heartbeats. */
export const SILENT_MS = 2000;
/** Even slow heartbeats name a new incarnation within this time. */
export const JOIN_HEARD_MS = 4000;

/** The status with the asked node's own knowledge in place of what the log says about that node. */
export function seenStatus(status: StatusReport): StatusReport {
  const { own = guessedOwn(status), self, facts } = status;
  if (own === undefined) return status;
  const isOther = ({ node }: { readonly node: NodeId }): boolean => node !== self;
  const instances = [...facts.instances.filter(isOther), ...own.instances];
  const orders = [...facts.orders.filter(isOther), ...own.orders];
  return { ...status, facts: { ...facts, instances, orders } };
}

/** An older agent does not report its own resources. Without a lease it has stopped the exclusive ones. */
function guessedOwn(status: StatusReport): OwnReport | undefined {
  const { facts, lease, raft, self, options, interim } = status;
  if (lease.standing || raft.quorate || options.onLeaseLost === 'keep') return undefined;
  const isEnded = ({ instance }: InstanceStatus): boolean => {
    const id = primitiveOf(instance);
    const isKept = settingsOf(status, id).onLeaseLost === 'keep' || interim?.resources.includes(id);
    const primitive = primitiveById(status, id);
    const outlasts = primitive !== undefined && beyondLease(primitive) !== undefined;
    return isExclusive(instance) && !isKept && !outlasts;
  };
  const instances = facts.instances
    .filter(({ node }) => node === self)
    .map((item): InstanceStatus => (isEnded(item) ? { ...item, role: 'stopped' } : item));
  return { instances, orders: facts.orders.filter(({ node }) => node === self) };
}

/** Whether the other nodes may have done things of which the asked one has not heard. */
export function isOutdated(status: StatusReport): boolean {
  return status.raft.outdated === true || quorumState(status) === 'lost';
}

/**
 * How much the facts say about the resources of a node. known: they are right. unknown: they were right some time ago.
 * gone: the node is no member, and its exclusive resources count as stopped.
 */
export type Sight = 'known' | 'unknown' | 'gone';

export function sightsOf(status: StatusReport): ReadonlyMap<NodeId, Sight> {
  const isOld = isOutdated(status) || isBlind(status);
  const unheard = new Set([
    ...silentForAll(status),
    ...withoutMajority(status),
    ...cutFromLeader(status),
    ...backWithoutNews(status),
    ...status.peers.filter((peer) => peer.reportsLate || peer.hasRejoined).map(({ node }) => node),
  ]);
  const outside = new Map(
    status.peers.filter(({ isOutside }) => isOutside).map((peer) => [peer.node, peer]),
  );
  const returning = status.peers.find(({ isReturning }) => isReturning)?.node;
  const sightOf = ({ node, presence, incarnation, sinceMs }: MemberStatus): Sight => {
    if (node === status.self && (status.own !== undefined || presence === 'joined')) return 'known';
    if (presence === 'lost') return 'unknown';
    if (presence !== 'joined') return 'gone';
    const fencing = status.fencing?.status;
    if (fencing !== undefined && mayHaveMadeWay(fencing, node, incarnation)) return 'unknown';
    if (hasRestarted(outside.get(node), status.wallMs - sinceMs)) return 'unknown';
    return isOld || unheard.has(node) || node === returning ? 'unknown' : 'known';
  };
  return new Map(status.facts.members.map((member) => [member.node, sightOf(member)]));
}

/**
 * The other nodes on which a resource may be running although the asked node has no news of that: it ran there last, or
 * outlasts a lease, or the other one of two nodes may have started it alone.
 */
export function unseenPlaces(status: StatusReport, id: ResourceId): readonly NodeId[] {
  const { members, instances, level, halt } = status.facts;
  const sights = sightsOf(status);
  const settings = settingsOf(status, id);
  const mayBeAlone =
    members.length === 2 && mayOverlap(settings, level) && settings.targetRole !== 'stopped';
  const ranOn = (node: NodeId): boolean =>
    instances.some(
      (item) => item.node === node && primitiveOf(item.instance) === id && item.role !== 'stopped',
    ) ||
    openStarts(status.facts).some(
      (item) => item.node === node && primitiveOf(item.instance) === id,
    );
  const mayHaveBooted = (node: NodeId): boolean =>
    halt === undefined && status.peers.some((peer) => peer.node === node && mayStillBeAlone(peer));
  return members
    .filter((member) => {
      const { node, outlasting, keeps } = member;
      const sight = sights.get(node);
      if (node === status.self || sight === 'known') return false;
      if (sight === 'unknown' ? ranOn(node) : outlasting?.includes(id) === true) return true;
      return (
        mayBeAlone &&
        keeps?.includes(id) === true &&
        (sight === 'unknown' || mayStillRun(member, id, false) || mayHaveBooted(node))
      );
    })
    .map(({ node }) => node);
}

/** A node that has booted alone stops its resources only when it has found a leader. */
function mayStillBeAlone({ heard, forMs, isOutside, reportsLate }: PeerReport): boolean {
  return !heard || reportsLate === true || (isOutside === true && forMs < SILENT_MS);
}

/** Whether a member has restarted, and the log does not know that yet. */
export function isJoinAwaited(
  { peers, wallMs }: StatusReport,
  { node, sinceMs }: MemberStatus,
): boolean {
  const peer = peers.find((item) => item.node === node && item.isOutside);
  return hasRestarted(peer, wallMs - sinceMs);
}

/** Whether a member is heard without the incarnation that the log still has, and not because that is new. */
function hasRestarted(peer: PeerReport | undefined, joinedForMs: number): boolean {
  return peer !== undefined && joinedForMs > Math.min(peer.forMs, JOIN_HEARD_MS) + SILENT_MS;
}

/** Members that take part now, without those that the log lists only because it cannot record their loss. */
export function nodesInReach(status: StatusReport): readonly MemberStatus[] {
  const sights = sightsOf(status);
  const heard = new Set(
    status.peers.filter((peer) => !isSilent(status, peer)).map(({ node }) => node),
  );
  return presentNodes(status).filter(
    ({ node }) => sights.get(node) === 'known' || node === status.self || heard.has(node),
  );
}

/** Peers whose lease ends seconds before the voters can declare them lost. */
function withoutMajority({
  peers,
  facts,
  self,
  raft: { voters },
}: StatusReport): readonly NodeId[] {
  if (facts.members.length <= 2 || voters.length % 2 === 1) return [];
  const others = peers.filter(({ node, heard }) => heard && voters.includes(node));
  return peers
    .filter(({ heard, forMs }) => heard || forMs >= SILENT_MS)
    .filter(({ node, hears, heard }) => {
      const deaf = others.filter((voter) => !voter.hears.includes(node)).map((voter) => voter.node);
      if (!heard) deaf.push(self);
      return hearsHalf({ node, hears: hears.filter((voter) => !deaf.includes(voter)) }, voters);
    })
    .map(({ node }) => node);
}

/** The heart of the asked node stalls, and no other node leads whose log would show a loss. */
function isBlind(status: StatusReport): boolean {
  // The next report was due one second after the last one.
  const isStalled = (status.peersLateMs ?? 0) >= SILENT_MS / 2;
  return isStalled && (isOutdated(status) || status.raft.leader === status.self);
}

/** Whether a peer is not heard. The leader notices that long before a node that gets only slow heartbeats of it. */
export function isSilent(status: StatusReport, { node, heard, hearsForMs }: PeerReport): boolean {
  if (isBlind(status)) return true;
  if (!heard || hearsForMs !== undefined) return !heard;
  const ofLeader = status.peers.find((peer) => peer.node === status.raft.leader);
  return ofLeader?.node !== node && misses(status, ofLeader, node);
}

/** A peer has waited for some time itself before it says that it does not hear a node. */
function misses({ options }: StatusReport, peer: PeerReport | undefined, other: NodeId): boolean {
  if (peer?.heard !== true || peer.hearsForMs === undefined) return false;
  return peer.hearsForMs + options.detectMinMs >= SILENT_MS && !peer.hears.includes(other);
}

/** Peers whose reports do not reach the log. They may have a lease by the other voters. */
function cutFromLeader(status: StatusReport): readonly NodeId[] {
  const { peers, self } = status;
  const { leader } = status.raft;
  if (leader === undefined) return [];
  const ofLeader = peers.find(({ node }) => node === leader);
  const isMissed = ({ node, heard, forMs }: PeerReport): boolean =>
    leader === self ? !heard && forMs >= SILENT_MS : misses(status, ofLeader, node);
  return peers
    .filter((peer) => peer !== ofLeader && (misses(status, peer, leader) || isMissed(peer)))
    .map(({ node }) => node);
}

/** Peers that are heard after a silence, but whose first heartbeat has not come yet: they may have booted. */
function backWithoutNews({ peers }: StatusReport): readonly NodeId[] {
  const heard = peers.filter((peer) => peer.heard);
  const longestMs = Math.max(...heard.map(({ forMs }) => forMs));
  return heard
    .filter(({ hears, hearsForMs }) => hears.length === 0 && hearsForMs === undefined)
    .filter(({ forMs }) => longestMs - forMs >= SILENT_MS)
    .map(({ node }) => node);
}

function silentForAll({ peers, peersLateMs = 0, options }: StatusReport): ReadonlySet<NodeId> {
  // Without any heartbeat since the start of this node, the silence may be much older.
  const silent = peers.filter(
    ({ heard, forMs, hears }) => !heard && (forMs >= SILENT_MS || hears.length === 0),
  );
  if (silent.length === 0) return new Set();
  // A stall begins each wait for a node again. A peer that was silent itself may have been stalled.
  const waitMs = options.detectMaxMs;
  const steady = peers.filter(({ heard, forMs }) => heard && forMs >= waitMs + SILENT_MS);
  // So may a peer whose heartbeats were late, at any time of its first wait.
  const punctual = steady.filter(({ grantMs }) => grantMs <= options.detectMinMs);
  const heardBy = (some: readonly PeerReport[]): ReadonlySet<NodeId> =>
    new Set(some.flatMap(({ hears }) => hears));
  const [bySteady, byPunctual] = [heardBy(steady), heardBy(punctual)];
  // Each of them waits longer for a node whose heartbeats were late.
  const isHeard = ({ node, forMs }: PeerReport): boolean => {
    // While the own heart stalls, the silence grows and what the others hear stays as it was.
    const silentMs = forMs - peersLateMs;
    return (
      silentMs >= waitMs + SILENT_MS &&
      (silentMs >= 2 * waitMs + SILENT_MS ? bySteady : byPunctual).has(node)
    );
  };
  return new Set(silent.filter((peer) => !isHeard(peer)).map(({ node }) => node));
}
