import { FOLLOWING_LEVEL } from '../model/levels.ts';
import { VOTERS_MIN } from '../model/quorum/survival.ts';
import { listText } from '../model/reason-text.ts';
import type { MemberStatus } from '../model/status.ts';
import { spanText } from '../model/text/duration.ts';
import { namedCause } from './behind-problems.ts';
import { missingPartner } from './partner-problems.ts';
import { abstainingNodes, quorumState, votersInReach } from './quorum.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** How many losses the quorum bears, counted from the voters that are there now. */
export interface Redundancy {
  /** Voters that the asked node reaches, itself included. */
  readonly reached: readonly string[];
  /** Those of them that neither leave nor have left, are not behind, whose disk takes writes, and whose log is whole. */
  readonly staying: readonly string[];
  readonly needed: number;
  /** Number of voters that may fail while the others keep a quorum. */
  readonly survives: number;
}

export function redundancyOf(status: StatusReport): Redundancy {
  const mute = status.facts.members.filter(isMute);
  const gone = new Set([...goneNodes(status), ...mute].map(({ node }) => node));
  const { reached, needed } = votersInReach(status);
  const abstaining = abstainingNodes(status);
  const staying = reached.filter((voter) => !gone.has(voter) && !abstaining.includes(voter));
  return { reached, staying, needed, survives: Math.max(0, staying.length - needed) };
}

/** Number of nodes that may fail one after the other, each after the votes have followed the former failure. */
export function survivedInTurn(status: StatusReport): number {
  const { survives, staying } = redundancyOf(status);
  if ((status.facts.level ?? 1) < FOLLOWING_LEVEL || survives === 0) return survives;
  return staying.length + successorsOf(status).length - (VOTERS_MIN - 1);
}

/** Members without a vote that may get one. */
function successorsOf(status: StatusReport): readonly MemberStatus[] {
  return presentNodes(status).filter(
    (member) =>
      !abstainingNodes(status).includes(member.node) &&
      !status.raft.voters.includes(member.node) &&
      status.nodes[member.node]?.role !== 'learner' &&
      !isMute(member),
  );
}

function isMute({ diskTrouble, behind }: MemberStatus): boolean {
  return diskTrouble !== undefined || behind !== undefined;
}

/** A node gets its vote when it has worked for 10 s and has the log. */
const VOTE_AWAITED_MS = 30_000;

/** Whether a node has just joined, and with its vote the cluster will survive a failure again. */
export function isVoteAwaited(status: StatusReport): boolean {
  const { staying } = redundancyOf(status);
  const successors = successorsOf(status);
  const isNew = successors.some(({ sinceMs }) => status.wallMs - sinceMs < VOTE_AWAITED_MS);
  return isNew && staying.length < VOTERS_MIN && staying.length + successors.length >= VOTERS_MIN;
}

type Members = Pick<StatusReport, 'facts' | 'leaving'>;

/** Members that take part now: neither away nor about to leave. */
export function presentNodes({ facts, leaving = [] }: Members): readonly MemberStatus[] {
  return facts.members.filter(
    ({ node, presence }) => presence === 'joined' && !leaving.includes(node),
  );
}

/** Members that were there once and are away, or on their way out. */
function goneNodes(status: Members): readonly MemberStatus[] {
  const present = new Set(presentNodes(status));
  return status.facts.members.filter(
    (member) => member.presence !== 'absent' && !present.has(member),
  );
}

/**
 * Nodes that were shut down or are shutting down normally, and the effect of missing nodes on the quorum. A lost node
 * has its own problem.
 */
export function missingNodeProblems(status: StatusReport): readonly StatusProblem[] {
  const { facts, wallMs } = status;
  if (facts.halt !== undefined || missingPartner(status) !== undefined) return [];
  const gone = goneNodes(status);
  const leaving = gone.filter(({ presence }) => presence === 'joined');
  // One that runs again and cannot join has its own problem.
  const left = gone.filter(
    ({ node, presence }) => presence === 'left' && namedCause(status, node) === undefined,
  );
  const offText = ({ node, sinceMs }: MemberStatus): string =>
    `${node} was shut down ${spanText(wallMs - sinceMs)} ago`;
  const start = ({ node }: MemberStatus): string => `on ${node}: systemctl start holdfast`;
  const notes = leaving.map(({ node }) => {
    const text = `${node} is shutting down: its resources move away first`;
    return problem('note', 'node-leaving', node, text, `holdfast status ${node}`);
  });
  const risk = gone.length === 0 ? undefined : riskText(status);
  if (risk === undefined) {
    const off = left.map((member) =>
      problem('note', 'node-left', member.node, offText(member), start(member)),
    );
    return [...notes, ...off];
  }
  const [first] = left;
  const text = [...left.map(offText), risk].join('; ');
  const next = first === undefined ? 'holdfast quorum status' : start(first);
  // The loss of a node has its own critical problem. A node that was shut down on purpose could be forgotten.
  const severity = gone.every(({ presence }) => presence === 'lost' || presence === 'down')
    ? 'note'
    : 'warning';
  return [problem(severity, 'quorum-at-risk', first?.node, text, next), ...notes];
}

/** The effect of the next loss of a voter; undefined: the others would continue, or have already stopped. */
function riskText(status: StatusReport): string | undefined {
  const { survives, staying } = redundancyOf(status);
  if (survives > 0 || quorumState(status) !== 'quorate' || staying.length === 0) return undefined;
  if (status.pair !== undefined) return `if ${listText(staying)} fails, all resources stop`;
  return staying.length === 1
    ? `only ${listText(staying)} can still vote: if it fails, there is no quorum and all resources stop`
    : `if one more of ${listText(staying)} fails, there is no quorum and all resources stop`;
}
