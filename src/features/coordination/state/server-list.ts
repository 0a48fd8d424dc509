import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { usualVoters, VOTERS_MIN } from '../../../model/quorum/survival.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { LeaderAround, SectionEntry } from '../../../sections/section.ts';
import {
  type CoordinationGroupStatus,
  type CoordinationMembers,
  type CoordinationServerList,
  coordinationServers,
  mayServe,
  type ReleasedServer,
  ZXID_JUMP,
} from '../model/coordination-status.ts';
import type { CoordinationConfig } from '../model.ts';

export type WantedServers = CoordinationServerList['wanted'];

/** A released node that still works after this time was not removed after all: it may serve again. */
const RELEASED_MS = 600_000;

/** The servers that the service should have now. None: no node may run it. */
export function wantedServers(
  config: CoordinationConfig,
  list: CoordinationServerList | undefined,
  around: Pick<LeaderAround, 'config' | 'members' | 'voters' | 'wallMs'>,
): WantedServers {
  const { released = [], wanted = [] } = list ?? {};
  const members = around
    .members()
    .filter((member) => !released.some((item) => isReleased(member, item, around.wallMs)));
  const voters = around.voters();
  const spares = voters.length < VOTERS_MIN ? [] : spareNodes(members, around.config);
  const kept = spares.filter(
    (spare) => !voters.includes(spare) && wanted.some(({ node }) => node === spare),
  );
  const servers = coordinationServers(config, members, [...voters, ...kept]);
  if (servers.length > 0) return servers.map(({ node, votes }) => ({ node, votes }));
  if (config.nodes !== undefined) return [];
  // The only voter of two nodes is released: the data must be on the other one before that gets the vote.
  const next = members.find((member) => member.presence === 'joined' && mayServe(member));
  return next === undefined ? [] : [{ node: next.node, votes: true }];
}

/**
 * The nodes that work, if all of them would vote were no other node away. One of them has given up its vote only to make the
 * number odd: it keeps its server, because its programs may use no other one.
 */
function spareNodes(members: readonly MemberStatus[], { nodes }: ClusterConfig): readonly NodeId[] {
  const able = members.filter(({ node }) => nodes[node]?.role !== 'learner');
  const joined = able.filter(({ presence }) => presence === 'joined').map(({ node }) => node);
  return joined.length <= usualVoters(able.length) ? joined : [];
}

function isReleased(member: MemberStatus, released: ReleasedServer, wallMs: number): boolean {
  if (member.node !== released.node || member.incarnation !== released.incarnation) return false;
  return member.presence !== 'joined' || wallMs - released.atMs < RELEASED_MS;
}

export function isSameServers(a: WantedServers, b: WantedServers): boolean {
  return (
    a.length === b.length &&
    a.every(({ node, votes }, i) => b[i]?.node === node && b[i].votes === votes)
  );
}

/** The list of a group that has none yet: each server that has ever begun may still be in the group. */
export function firstList(group: CoordinationGroupStatus): CoordinationServerList {
  const { id, sinceMs, founders, begun, restoredOn } = group;
  return {
    version: id,
    sinceMs,
    wanted: [],
    leaving: [...new Set([...founders, ...begun])],
    voters: begun.length === 0 ? founders : undefined,
    zxidBase: restoredOn === undefined ? 0 : ZXID_JUMP,
    released: [],
  };
}

export function withWanted(
  list: CoordinationServerList,
  wanted: WantedServers,
  { index, atMs }: Pick<SectionEntry, 'index' | 'atMs'>,
): CoordinationServerList {
  const former = [...list.leaving, ...list.wanted.map(({ node }) => node)];
  const leaving = former.filter((node) => !wanted.some((server) => server.node === node));
  return { ...list, version: index, sinceMs: atMs, wanted, leaving };
}

/** A leader that follows an older list may still add servers that are leaving by now, so its report frees none. */
export function withMembers(
  list: CoordinationServerList,
  { version, voters, learners, zxidBase }: CoordinationMembers,
): CoordinationServerList {
  const mayBeMember = (node: NodeId): boolean =>
    version !== list.version || voters.includes(node) || learners.includes(node);
  const leaving = list.leaving.filter(mayBeMember);
  return { ...list, leaving, voters, zxidBase: Math.max(list.zxidBase, zxidBase) };
}

/** The list for a group that replaces the present one, and begins on one node. */
export function withFounder(
  list: CoordinationServerList,
  founder: NodeId,
  entry: Pick<SectionEntry, 'index' | 'atMs'>,
): CoordinationServerList {
  const zxidBase = list.zxidBase + ZXID_JUMP;
  const begun = { ...list, wanted: [], leaving: [founder], voters: [founder], zxidBase };
  return withWanted(begun, list.wanted, entry);
}
