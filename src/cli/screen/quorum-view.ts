import { abstainingNodes, isStalled, muteVoters, quorumState } from '../../api/quorum.ts';
import { redundancyOf, survivedInTurn } from '../../api/redundancy.ts';
import type { StatusReport } from '../../api/requests.ts';
import { type TwoNodeReport, twoNodeText } from '../../api/two-node-report.ts';
import type { NodeId } from '../../model/ids.ts';
import { VOTERS_MIN } from '../../model/quorum/survival.ts';
import { counted, listText } from '../../model/reason-text.ts';
import { spanText } from '../../model/text/duration.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { type Cell, type Row, tableLines } from '../../screen/table.ts';

export interface QuorumView {
  readonly quorate: boolean;
  readonly needed: number;
  readonly reached: readonly string[];
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly leader: string | undefined;
  readonly term: number;
  /** Entries that are committed and that this node has not applied yet. */
  readonly behind: number;
  /** Number of voters that may fail simultaneously, and of nodes that may fail one after the other. */
  readonly survives: number;
  readonly survivesInTurn: number;
  /** Undefined where the two-node mode is not asked for. */
  readonly twoNode: TwoNodeReport | undefined;
}

export function quorumView(status: StatusReport): QuorumView {
  const { raft, twoNode } = status;
  const { reached, needed, survives } = redundancyOf(status);
  return {
    quorate: quorumState(status) === 'quorate',
    needed,
    reached,
    voters: raft.voters,
    learners: raft.learners,
    leader: raft.leader,
    term: raft.term,
    behind: Math.max(0, raft.commitIndex - raft.appliedIndex),
    survives,
    survivesInTurn: survivedInTurn(status),
    twoNode,
  };
}

function survivalText(status: StatusReport, view: QuorumView): string {
  const { survives, twoNode, quorate, needed, reached } = view;
  if (!quorate) {
    const abstaining = abstainingNodes(status);
    if (abstaining.length > 0) {
      return `${listText(abstaining)} cannot vote before a repair of the log: see "holdfast status"`;
    }
    const missing = needed - reached.length;
    if (missing > 0) return `needs ${counted(missing, 'more voter', 'more voters')} to continue`;
    return isStalled(status) || muteVoters(status).length > 0
      ? 'no majority of the voters confirms writes: check for full disks with "holdfast doctor"'
      : 'the voters are electing a leader';
  }
  if (survives > 0) return `survives the loss of ${counted(survives, 'voter', 'voters')}`;
  if (twoNode?.mayGoAlone !== true) return 'the loss of any voter means no quorum';
  return twoNode.why.kind === 'alone'
    ? 'only one node votes: without it there is no quorum; the loss of the other one has no effect on the quorum'
    : 'survives the loss of the other node, after that node is confirmed to be off';
}

/** Votes that move let the cluster survive more failures. */
function inTurnLines({ survives, survivesInTurn }: QuorumView): readonly string[] {
  const text = `${survivesInTurn} nodes may fail one after the other: the votes follow those that work`;
  return survivesInTurn > survives ? [text] : [];
}

/** How to get a quorum again. `status` has the ways out for the two-node mode and for a damaged log. */
function wayBackLines(status: StatusReport, view: QuorumView): readonly string[] {
  const { voters, reached, needed, twoNode } = view;
  if (reached.length >= needed || abstainingNodes(status).length > 0) return [];
  const silent = voters.filter((voter) => !reached.includes(voter)).toSorted();
  const last = `the last voters known to ${status.self}: ${voters.toSorted().join(', ')}`;
  const recovery = 'if too many voters are lost permanently: holdfast quorum recover';
  return [
    ...(status.facts.members.length > VOTERS_MIN ? [last] : []),
    `start or connect ${needed - reached.length} of: ${silent.join(', ')}`,
    ...(twoNode === undefined ? [recovery] : []),
  ];
}

/** How this node sees another one. */
function seenText(status: StatusReport, node: NodeId): Cell {
  const { self, peers, facts, wallMs } = status;
  if (abstainingNodes(status).includes(node)) return { text: 'log needs a repair', mood: 'bad' };
  if (node === self) return { text: 'this node' };
  if (peers.some((peer) => peer.node === node && peer.heard)) return { text: 'heard' };
  const left = facts.members.find((item) => item.node === node && item.presence === 'left');
  if (left === undefined) return { text: 'no contact', mood: 'bad' };
  return { text: `off for ${spanText(wallMs - left.sinceMs)}`, mood: 'warn' };
}

/** The effect of the two-node mode at this moment. */
function twoNodeLine(self: string, report: TwoNodeReport): string {
  const may = report.mayGoAlone ? 'yes' : 'NO';
  return `two-node mode: may ${self} continue alone? ${may}: ${twoNodeText(report)}`;
}

/** `holdfast quorum status`. */
export function quorumLines(
  status: StatusReport,
  view: QuorumView,
  { width, paint }: Screen,
): readonly string[] {
  const { voters, learners, reached, needed, leader } = view;
  const state = view.quorate ? paint('good', 'quorate') : paint('bad', 'NOT quorate');
  const rows = [...voters, ...learners].map((node): Row => {
    const role = leader === node ? 'leader' : voters.includes(node) ? 'voter' : 'learner';
    return [node, role, seenText(status, node)];
  });
  return [
    `${state}: ${reached.length} of ${voters.length} voters reachable, ${needed} needed`,
    `leader ${leader ?? 'none'}, term ${view.term}, entry ${status.raft.appliedIndex} applied` +
      (view.behind > 0 ? `, ${view.behind} behind` : ''),
    ...(view.twoNode === undefined ? [] : [twoNodeLine(status.self, view.twoNode)]),
    survivalText(status, view),
    ...(view.quorate ? inTurnLines(view) : wayBackLines(status, view)),
    '',
    ...tableLines(['NODE', 'VOTE', 'SEEN'], rows, width, paint),
  ];
}
