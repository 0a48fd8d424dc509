import { sortedBy } from '../../../base/order.ts';
import { type ClusterConfig, defaultNode, type NodeConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { siteOf } from '../../../model/nodes/sites.ts';
import { VOTERS_MIN } from '../../../model/quorum/survival.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { RaftConfiguration } from '../../raft/entry.ts';

/** A voter that is away for this long loses its vote also if no learner can take it. */
export const AWAY_MS = 10_000;
/** A node that was lost gets a vote that is not urgently needed only when it has been back for this long. */
export const BACK_MS = 10_000;

/** What the leader knows of the nodes when it chooses the voters. */
export interface VoterFacts {
  readonly members: readonly MemberStatus[];
  readonly config: ClusterConfig;
  readonly leader: NodeId;
  readonly isHeard: (node: NodeId) => boolean;
  /** The node receives the log, and is not far behind. */
  readonly isInStep: (node: NodeId) => boolean;
  /** Nodes that no longer want a vote: they leave, have left, or cannot write. */
  readonly going: readonly NodeId[];
  /** The node of a pair whose disk is slow, while that of the other one is not. */
  readonly slow?: NodeId | undefined;
  /** The time by the clock of the state, so that a new leader continues the waits of the former one. */
  readonly wallMs: number;
}

export function roleOf(node: NodeId, { config }: VoterFacts): NodeConfig['role'] {
  return (config.nodes[node] ?? defaultNode).role;
}

/** Members that are proven to be down, have left and are off, or are behind; the one that went first comes first. */
export function awayMembers({ members, isHeard }: VoterFacts): readonly MemberStatus[] {
  return members
    .flatMap((member) => {
      const { node, presence, behind } = member;
      if (presence === 'down' || (presence === 'left' && !isHeard(node))) return [member];
      return presence === 'joined' && behind ? [{ ...member, sinceMs: behind.sinceMs }] : [];
    })
    .toSorted((a, b) => a.sinceMs - b.sinceMs);
}

/** Whether a member has had its present state for this long. */
export function hasLasted({ sinceMs }: MemberStatus, ms: number, { wallMs }: VoterFacts): boolean {
  return Math.abs(wallMs - sinceMs) >= ms;
}

/** A member that is heard, is not behind and does not leave: its vote can be relied on. */
export function isStaying(node: NodeId, facts: VoterFacts): boolean {
  const member = facts.members.find((item) => item.node === node);
  return member !== undefined && staysAs(member, facts);
}

function staysAs(
  { node, presence, behind }: MemberStatus,
  { isHeard, going }: VoterFacts,
): boolean {
  return presence === 'joined' && behind === undefined && isHeard(node) && !going.includes(node);
}

/**
 * The learners that may get a vote, the best one first: those that are in step, then requested voters and witnesses, then
 * those on the site with the fewest votes, on the site of the node that went last, and with the fewest losses.
 */
export function candidatesFor(present: RaftConfiguration, facts: VoterFacts): readonly NodeId[] {
  const { members, config } = facts;
  const away = awayMembers(facts).map(({ node }) => node);
  const voters = present.voters.filter((voter) => !away.includes(voter));
  const isUrgent =
    voters.length < present.voters.length || voters.length < VOTERS_MIN || voters.length % 2 === 0;
  const last = away.at(-1);
  const emptied = last === undefined ? undefined : siteOf(config, last);
  const learners = new Set(present.learners);
  const able = members.filter((member) => {
    const { node } = member;
    if (!learners.has(node) || roleOf(node, facts) === 'learner') return false;
    const isSteady = lossesOf(member) === 0 || hasLasted(member, BACK_MS, facts);
    return staysAs(member, facts) && (isUrgent || isSteady);
  });
  const ranked = able.map((member) => {
    const { node } = member;
    const rank = rankText(node, [
      !facts.isInStep(node),
      roleOf(node, facts) === 'auto',
      votesBeside(node, voters, config),
      emptied !== undefined && siteOf(config, node) !== emptied,
      lossesOf(member),
    ]);
    return { node, rank };
  });
  return sortedBy(ranked, ({ rank }) => rank).map(({ node }) => node);
}

/**
 * The voter that is missed least: one that is not there or is behind, then one with the most other votes on its site, not the leader,
 * and with the most losses. Never a requested voter or a witness.
 */
export function surplusVoter({ voters }: RaftConfiguration, facts: VoterFacts): NodeId | undefined {
  const chosen = facts.members.filter(
    ({ node }) => voters.includes(node) && roleOf(node, facts) === 'auto',
  );
  const ranked = sortedBy(chosen, (member) => {
    const { node } = member;
    return rankText(node, [
      member.presence !== 'joined' || !facts.isHeard(node) || member.behind !== undefined,
      votesBeside(node, voters, facts.config),
      node !== facts.leader,
      lossesOf(member),
    ]);
  });
  return ranked.at(-1)?.node;
}

/** Number of other voters on the site of a node. A node that names no site is alone on its own. */
export function votesBeside(
  node: NodeId,
  voters: readonly NodeId[],
  config: ClusterConfig,
): number {
  const site = siteOf(config, node);
  if (site === undefined) return 0;
  return voters.filter((voter) => voter !== node && siteOf(config, voter) === site).length;
}

function lossesOf({ lossesMs = [] }: MemberStatus): number {
  return lossesMs.length;
}

/** Sorts by the marks in their order, false before true, and then by name. */
function rankText(node: NodeId, marks: readonly (number | boolean)[]): string {
  return marks.map((mark) => String(Number(mark)).padStart(3, '0')).join('') + node;
}
