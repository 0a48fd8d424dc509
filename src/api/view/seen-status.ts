/**
 * The facts of a status are those of the log, and nothing is written there without a quorum. So screens show the asked node by
 * its own table, and each other node as far as that has stated that the log is complete (docs/dev/adr/0107).
 */

import { beyondLease } from '../../model/agents/beyond-lease.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../model/ids.ts';
import { AGE_LIMIT_MS } from '../../model/nodes/progress.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { isOutside } from '../../model/runs/run-record.ts';
import type { InstanceStatus, MemberStatus, Order } from '../../model/status.ts';
import { isCurrent } from '../progress-report.ts';
import { quorumState } from '../quorum.ts';
import { presentNodes } from '../redundancy.ts';
import type { PeerReport, StatusReport } from '../requests.ts';

/** The instances and unanswered orders of the asked node, as it knows them itself. */
export interface OwnReport {
  readonly instances: readonly InstanceStatus[];
  readonly orders: readonly Order[];
  /** These may be running, and have yet to be probed. `instances` has what the log last said about them. */
  readonly unknown?: readonly InstanceId[];
}

/** Made once for each report, so that all its readers share one view. */
const merged = new WeakMap<StatusReport, StatusReport>();

/** The status with the asked node's own knowledge in place of what the log says about that node. */
export function seenStatus(report: StatusReport): StatusReport {
  const seen = merged.get(report) ?? withOwn(report);
  merged.set(report, seen).set(seen, seen);
  return seen;
}

function withOwn(report: StatusReport): StatusReport {
  const status = withAssumed(report);
  const { own = guessedOwn(status), self, facts } = status;
  if (own === undefined) return status;
  const isOther = ({ node }: { readonly node: NodeId }): boolean => node !== self;
  const instances = [...facts.instances.filter(isOther), ...own.instances];
  const orders = [...facts.orders.filter(isOther), ...own.orders];
  return { ...status, facts: { ...facts, instances, orders } };
}

/** A node that continues alone carries changes out on its assumed state. */
export function withAssumed(status: StatusReport): StatusReport {
  const assumed = status.interim?.assumed;
  return assumed === undefined ? status : { ...status, ...assumed };
}

/** An older agent does not report its own resources. Without a lease it has stopped the exclusive ones. */
function guessedOwn(status: StatusReport): OwnReport | undefined {
  const { facts, lease, raft, self, options, interim } = status;
  const keeps = options.onLeaseLost === 'keep' || facts.disarmed !== undefined;
  if (lease.standing || raft.quorate || keeps) return undefined;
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

export function sightsOf(report: StatusReport): ReadonlyMap<NodeId, Sight> {
  const status = withAssumed(report);
  const stated = new Map(status.progress?.map((item) => [item.node, item]));
  const peers = new Map(status.peers.map((peer) => [peer.node, peer]));
  const isOld = isOutdated(status);
  const { disarmed, runs = [] } = status.facts;
  const outside = runs.filter(isOutside).map(({ node }) => node);
  const unarmed = new Set([...(disarmed?.unarmed ?? []), ...outside]);
  const sightOf = ({ node, presence }: MemberStatus): Sight => {
    if (node === status.self && status.own?.unknown !== undefined) return 'unknown';
    if (node === status.self && (status.own !== undefined || presence === 'joined')) return 'known';
    const mayRun = presence === 'lost' || unarmed.has(node);
    if (presence !== 'joined') return mayRun ? 'unknown' : 'gone';
    const progress = stated.get(node);
    if (progress !== undefined) return isCurrent(progress) ? 'known' : 'unknown';
    return isOld || lacksNews(peers.get(node)) ? 'unknown' : 'known';
  };
  const sights = new Map(status.facts.members.map((member) => [member.node, sightOf(member)]));
  // A node that was removed from the cluster is no member, but its copies of clones continue.
  if (!sights.has(status.self) && status.own !== undefined)
    sights.set(status.self, status.own.unknown === undefined ? 'known' : 'unknown');
  return sights;
}

/** For a peer that states no age: it is of an older version, or its first heartbeat has not come. */
function lacksNews(peer: PeerReport | undefined): boolean {
  return (
    peer !== undefined && (!peer.heard || peer.hears.length === 0 || peer.reportsLate === true)
  );
}

/** For each other node that has stated it: the facts have all that happened there until this long ago, in ms. */
export function agesOf({ progress = [], self }: StatusReport): ReadonlyMap<NodeId, number> {
  return new Map(
    progress.flatMap(({ node, ageMs }) =>
      node === self || ageMs === undefined ? [] : [[node, ageMs]],
    ),
  );
}

/** Whether a member is heard without the incarnation that the log still has, and not because that is new. */
export function isJoinAwaited(
  { peers, progress, wallMs }: StatusReport,
  { node, sinceMs }: MemberStatus,
): boolean {
  const { ageLimitMs = AGE_LIMIT_MS } = progress?.find((item) => item.node === node) ?? {};
  return (
    wallMs - sinceMs > ageLimitMs && peers.some((peer) => peer.node === node && peer.isOutside)
  );
}

/** Members that take part now, without those that the log lists only because it cannot record their loss. */
export function nodesInReach(status: StatusReport): readonly MemberStatus[] {
  const sights = sightsOf(status);
  const heard = new Map(status.peers.map((peer) => [peer.node, !isSilent(status, peer)]));
  return presentNodes(withAssumed(status)).filter(
    ({ node }) => sights.get(node) === 'known' || node === status.self || heard.get(node),
  );
}

/** Whether a peer is not heard. While its own heart stalls, the asked node hears none. */
export function isSilent({ peersLateMs = 0 }: StatusReport, { heard }: PeerReport): boolean {
  // The late report of the heart was due one second after the last one.
  return !heard || peersLateMs >= AGE_LIMIT_MS / 2;
}
