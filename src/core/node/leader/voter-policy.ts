import { sortedBy } from '../../../base/order.ts';
import type { NodeId } from '../../../model/ids.ts';
import { sharedWitnessesIn } from '../../../model/quorum/shared-witness.ts';
import { VOTERS_MAX, VOTERS_MIN } from '../../../model/quorum/survival.ts';
import { twoNodeLack } from '../../../model/quorum/two-node.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { RaftConfiguration } from '../../raft/entry.ts';
import {
  AWAY_MS,
  awayMembers,
  candidatesFor,
  hasLasted,
  isStaying,
  roleOf,
  surplusVoter,
  type VoterFacts,
  votesBeside,
} from './voter-choice.ts';

/**
 * The next step towards the voter set that the cluster should have, or undefined if there is nothing
 * to change. The number of voters should be odd, because an even one survives no more losses. One
 * voter is added or removed at a time. Removed nodes go first, then new ones are added as learners,
 * then healthy learners become voters. If nodes name their site, votes are spread over the sites, so
 * that the loss of one site does not cost the others their quorum. Voters that are down or behind lose
 * their vote (docs/dev/adr/0061).
 */
export function nextConfiguration(
  present: RaftConfiguration,
  facts: VoterFacts,
): RaftConfiguration | undefined {
  const { members } = facts;
  const known = new Set(members.map((member) => member.node));
  const removedLearners = present.learners.filter((node) => !known.has(node));
  if (removedLearners.length > 0) {
    return { ...present, learners: present.learners.filter((node) => known.has(node)) };
  }
  const removedVoter = present.voters.find((node) => !known.has(node));
  if (removedVoter !== undefined && present.voters.length > 1) {
    return { ...present, voters: present.voters.filter((node) => node !== removedVoter) };
  }
  const listed = new Set([...present.voters, ...present.learners]);
  const added = members.filter((member) => !listed.has(member.node)).map((member) => member.node);
  if (added.length > 0) return { ...present, learners: [...present.learners, ...added] };
  return changedVoters(present, facts);
}

function changedVoters(
  present: RaftConfiguration,
  facts: VoterFacts,
): RaftConfiguration | undefined {
  const { members, isHeard, going } = facts;
  const { voters } = present;
  const candidates = candidatesFor(present, facts);
  const [next] = candidates;
  const allGo = (set: RaftConfiguration): boolean => set.voters.every((it) => going.includes(it));
  if (!hasNode(present, facts) || (next === undefined && allGo(present))) {
    // If only nodes with the role `learner` are there, one of them votes until another node is back.
    const scheduler = next ?? present.learners.find((node) => isStayingNode(node, facts));
    if (scheduler !== undefined) return withVote(present, scheduler);
  }
  const hasSuccessor = next !== undefined && facts.isInStep(next);
  const away = awayMembers(facts).filter(({ node }) => voters.includes(node));
  const fewer = withoutAway(present, away, hasSuccessor, facts);
  if (fewer !== undefined) return fewer;
  // While others are silent a voter keeps its vote: without it the change itself would find no majority.
  const isDispensable = (node: NodeId): boolean => {
    const others = withoutVote(present, node);
    return !allGo(others) && keepsQuorum(present, others, facts) && hasNode(others, facts);
  };
  const demoted = voters.find((node) => roleOf(node, facts) === 'learner');
  if (demoted !== undefined && isDispensable(demoted)) return withoutVote(present, demoted);
  const leaver =
    voters.find((node) => going.includes(node)) ?? demoted ?? slowVoter(present, facts);
  if (leaver !== undefined && voters.length % 2 === 0 && isDispensable(leaver)) {
    return withoutVote(present, leaver);
  }
  const reachable = Math.min(voters.length + candidates.length, VOTERS_MAX);
  const isPair = isTwoNode(facts);
  const wanted = reachable % 2 === 1 || (isPair && reachable === 2) ? reachable : reachable - 1;
  // Two nodes both vote only in two-node mode: without it the loss of either would stop the other.
  const isOver = voters.length === 2 && members.length === 2 && !isPair;
  const last = sharedWitnessesIn(members).find((node) => voters.includes(node)) ?? voters[1];
  if (isOver && last !== undefined && voters.every(isHeard)) return withoutVote(present, last);
  // It replaces a voter that leaves or is away, which loses its vote next.
  const isReplaced = leaver !== undefined || (away.length > 0 && hasSuccessor);
  const isHandedOn = isReplaced && voters.length % 2 === 1;
  if (next !== undefined && (voters.length < wanted || isHandedOn)) return withVote(present, next);
  return exchanged(present, candidates, facts) ?? withoutEven(present, facts);
}

/**
 * A voter that is away loses its vote: immediately if a learner takes it, otherwise after `AWAY_MS`. It loses it before
 * the learner gets it, so that no majority depends on a node that has never voted. Only of three voters the learner comes
 * first. A single voter that was shut down is expected back, so it keeps a vote that no learner takes.
 */
function withoutAway(
  present: RaftConfiguration,
  away: readonly MemberStatus[],
  hasSuccessor: boolean,
  facts: VoterFacts,
): RaftConfiguration | undefined {
  const count = present.voters.length;
  const [first] = away;
  if (first === undefined || count <= VOTERS_MIN) return undefined;
  const isExpected = first.presence === 'left' && away.length === 1;
  const isOverdue = !isExpected && hasLasted(first, AWAY_MS, facts);
  // An even number is half of a change: the successor completes it, or the next voter that is away.
  const isDue = count % 2 === 1 ? hasSuccessor || isOverdue : !hasSuccessor || count > VOTERS_MAX;
  const next = withoutVote(present, first.node);
  // While all nodes shut down, no vote changes.
  return isDue && isQuorate(next, (node) => isStaying(node, facts)) ? next : undefined;
}

/**
 * A requested voter or witness replaces a voter that the cluster has chosen, and a learner on a site with fewer votes
 * replaces one of the most crowded site. That one is then removed as surplus. Each exchange improves the set, so this ends.
 */
function exchanged(
  present: RaftConfiguration,
  [next]: readonly NodeId[],
  facts: VoterFacts,
): RaftConfiguration | undefined {
  const { voters } = present;
  if (voters.length < VOTERS_MIN || voters.length % 2 === 0 || next === undefined) return undefined;
  if (!voters.every((node) => isStaying(node, facts))) return undefined;
  const beside = (node: NodeId): number => votesBeside(node, voters, facts.config);
  const chosen = voters.filter((node) => roleOf(node, facts) === 'auto');
  const isRequested = roleOf(next, facts) !== 'auto';
  const isBetter = chosen.some((node) => isRequested || beside(node) > beside(next));
  return isBetter ? withVote(present, next) : undefined;
}

/** A voter that was asked for keeps its vote, and so do both in the two-node mode. */
function slowVoter({ voters }: RaftConfiguration, facts: VoterFacts): NodeId | undefined {
  const { slow, members } = facts;
  if (slow === undefined || !voters.includes(slow) || isTwoNode(facts)) return undefined;
  const hasHeir = members.some(
    ({ node }) =>
      node !== slow &&
      isStayingNode(node, facts) &&
      facts.isInStep(node) &&
      ['auto', 'voter'].includes(roleOf(node, facts)),
  );
  return hasHeir && roleOf(slow, facts) === 'auto' ? slow : undefined;
}

/** Whether a voter can schedule resources: a shared witness does not know them. */
function hasNode({ voters }: RaftConfiguration, { members }: VoterFacts): boolean {
  const witnesses = sharedWitnessesIn(members);
  return voters.some((node) => !witnesses.includes(node));
}

function isStayingNode(node: NodeId, facts: VoterFacts): boolean {
  return isStaying(node, facts) && !sharedWitnessesIn(facts.members).includes(node);
}

/** Whether two nodes should both vote: each can prove that the other one has no power. */
function isTwoNode({ config, members }: VoterFacts): boolean {
  const nodes = members.map(({ node }) => node);
  return config.options.twoNode && twoNodeLack(config, nodes) === undefined;
}

/**
 * A voter that has left must not end yet if the remaining nodes would have no quorum without it. This is the next
 * step towards a voter set of only the remaining nodes; nodes that are already gone lose their vote first. Undefined
 * if the voter need not wait, if no node remains, or if the voters that are heard would be no majority.
 */
export function handedOver(
  present: RaftConfiguration,
  members: readonly MemberStatus[],
  isHeard: (node: NodeId) => boolean,
  going: readonly NodeId[],
): RaftConfiguration | undefined {
  if (keepsAllVotes(present, members, going)) return undefined;
  const hasLeft = (node: NodeId): boolean =>
    members.some((member) => member.node === node && member.presence === 'left');
  const waits = present.voters.some((node) => hasLeft(node) && isHeard(node));
  const staying = present.voters.filter((node) => !going.includes(node));
  const heard = staying.filter(isHeard);
  const needsNothing = heard.length * 2 > present.voters.length;
  if (!waits || needsNothing || heard.length * 2 <= staying.length) return undefined;
  const gone = sortedBy(
    present.voters.filter(hasLeft),
    (node) => (isHeard(node) ? '1' : '0') + node,
  );
  const [first] = gone;
  return first === undefined ? undefined : withoutVote(present, first);
}

/**
 * Whether all nodes go, and only their shared witness stays. It has nothing to protect, so the last two nodes keep their
 * votes: then any two of the three voters can start the cluster again.
 */
export function keepsAllVotes(
  { voters }: RaftConfiguration,
  members: readonly MemberStatus[],
  going: readonly NodeId[],
): boolean {
  if (voters.length !== VOTERS_MIN) return false;
  const hasStayingLearner = members.some(
    ({ node, presence }) =>
      presence === 'joined' && !voters.includes(node) && !going.includes(node),
  );
  if (hasStayingLearner) return false;
  const staying = voters.filter((node) => !going.includes(node));
  const witnesses = sharedWitnessesIn(members);
  return staying.length > 0 && staying.every((node) => witnesses.includes(node));
}

/**
 * Four voters survive no more losses than three, and need one more to be present. The removal of a voter that is away
 * leaves such a number, and so does an exchange. (Two voters are a case of their own.)
 */
function withoutEven(present: RaftConfiguration, facts: VoterFacts): RaftConfiguration | undefined {
  if (present.voters.length <= VOTERS_MIN || present.voters.length % 2 === 1) return undefined;
  const surplus = surplusVoter(present, facts);
  if (surplus === undefined) return undefined;
  const next = withoutVote(present, surplus);
  return keepsQuorum(present, next, facts) ? next : undefined;
}

function withVote({ voters, learners }: RaftConfiguration, node: NodeId): RaftConfiguration {
  return { voters: [...voters, node], learners: learners.filter((learner) => learner !== node) };
}

function withoutVote(present: RaftConfiguration, node: NodeId): RaftConfiguration {
  return {
    voters: present.voters.filter((voter) => voter !== node),
    learners: [...present.learners, node],
  };
}

/** A voter that leaves ends as soon as the others are a majority, and is still heard for a moment. No change may rely on it again. */
function keepsQuorum(
  present: RaftConfiguration,
  next: RaftConfiguration,
  facts: VoterFacts,
): boolean {
  const stays = (node: NodeId): boolean => isStaying(node, facts);
  return isQuorate(next, isQuorate(present, stays) ? stays : facts.isHeard);
}

function isQuorate({ voters }: RaftConfiguration, isHeard: (node: NodeId) => boolean): boolean {
  return voters.filter(isHeard).length * 2 > voters.length;
}
