import type { NodeId } from '../model/ids.ts';
import { type BehindCause, behindText } from '../model/nodes/progress.ts';
import { listText } from '../model/reason-text.ts';
import type { MemberStatus } from '../model/status.ts';
import { causeOf, isCurrent } from './progress-report.ts';
import { abstainingNodes } from './quorum.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** More nodes with one cause are counted, not named. */
const NAMED_MAX = 5;

/** What to ask about a cause, for a person who does not know the product. */
const questions: Partial<Readonly<Record<BehindCause, string>>> = {
  stream: 'Does a firewall block its TCP port, or are large packets lost?',
  'leader-stream': 'Does a firewall block TCP between the two, or are large packets lost?',
  'disk-hangs': 'Is the disk of /var/lib/holdfast broken, frozen or overloaded?',
  log: 'Is its disk or its network slow?',
};

/** Nodes that send heartbeats and cannot work: one problem for each cause, or for each node that cannot join. */
export function behindProblems(status: StatusReport): readonly StatusProblem[] {
  const joined = status.facts.members.filter(({ presence }) => presence === 'joined');
  const behind = joined.flatMap(({ node }) => {
    const cause = namedCause(status, node);
    return cause === undefined ? [] : [{ node, cause }];
  });
  const areMost = 2 * behind.length > joined.length;
  const groups = [...Map.groupBy(behind, ({ cause }) => cause)].map(([cause, items]) => {
    const nodes = items.map(({ node }) => node);
    return behindProblem(status, nodes, cause, areMost && joined.length > 1);
  });
  return [
    ...groups,
    ...status.facts.members.flatMap((member) => joinProblem(status, member)),
    ...joined.flatMap((member) => markProblem(status, member)),
  ];
}

/** Why a node is behind, unless another problem says that better, or all nodes only wait for a leader. */
export function namedCause(status: StatusReport, node: NodeId): BehindCause | undefined {
  const cause = causeOf(status, node);
  if (cause === 'agent-down' || cause === 'no-leader') return undefined;
  if (abstainingNodes(status).includes(node)) return undefined;
  if (cause === 'leader-stream' && node === status.self && missesVoter(status)) return undefined;
  const isFull = status.facts.members.some((item) => item.node === node && item.diskTrouble);
  return isFull && cause === 'disk-fails' ? undefined : cause;
}

/** Not even the heartbeats of a voter arrive here, although they do on another node. So TCP is not to blame. */
function missesVoter({ peers, raft }: StatusReport): boolean {
  const missed = peers.filter(({ node, heard }) => !heard && raft.voters.includes(node));
  return missed.some(({ node }) => peers.some(({ heard, hears }) => heard && hears.includes(node)));
}

function behindProblem(
  status: StatusReport,
  nodes: readonly NodeId[],
  cause: BehindCause,
  areMost: boolean,
): StatusProblem {
  const [first = status.self] = nodes;
  const names =
    nodes.length > NAMED_MAX ? `${first} and ${nodes.length - 1} others` : listText(nodes);
  const what =
    nodes.length === 1
      ? `${first} is behind: ${behindText(cause)}`
      : `${names} are behind, each because ${behindText(cause)}`;
  const text = [what, effectText(status, nodes, areMost)].join('; ');
  const code = cause === 'agent-restarts' ? 'agent-down' : 'node-behind';
  return problem('warning', code, first, asked(text, cause), adviceFor(first, cause));
}

function effectText(status: StatusReport, nodes: readonly NodeId[], areMost: boolean): string {
  if (areMost)
    return 'resources keep running, but the cluster may be unable to recover them after a failure';
  if (nodes.every((node) => status.nodes[node]?.role === 'witness')) {
    return 'nothing stops, but a vote is missing if a node fails';
  }
  const isUnknown = status.progress?.some(
    (report) => report.node !== status.self && nodes.includes(report.node) && !isCurrent(report),
  );
  return isUnknown ? 'the state of the resources there is unknown' : 'no resource can start there';
}

/** The log says that the node is away, but it runs. */
function joinProblem(
  status: StatusReport,
  { node, presence }: MemberStatus,
): readonly StatusProblem[] {
  const cause = presence === 'joined' ? undefined : namedCause(status, node);
  if (cause === undefined) return [];
  const text =
    cause === 'stream'
      ? `${node} sends heartbeats, but has no TCP connection, so it cannot join`
      : `${node} sends heartbeats, but cannot join: ${behindText(cause)}`;
  return [problem('warning', 'node-behind', node, asked(text, cause), adviceFor(node, cause))];
}

/** The mark in the log lasts longer than the fault. */
function markProblem(
  status: StatusReport,
  { node, behind }: MemberStatus,
): readonly StatusProblem[] {
  const isSilent = status.peers.some((peer) => peer.node === node && !peer.heard);
  if (behind === undefined || isSilent || causeOf(status, node) !== undefined) return [];
  const text = `${node} was behind (${behindText(behind.cause)}); it gets new resources when it has worked for a while`;
  return [problem('note', 'node-behind', node, text)];
}

function asked(text: string, cause: BehindCause): string {
  const question = questions[cause];
  return question === undefined ? text : `${text}. ${question}`;
}

function adviceFor(node: NodeId, cause: BehindCause): string {
  if (cause === 'disk-hangs') return `on ${node}: journalctl --dmesg -e`;
  const isInJournal = cause === 'disk-fails' || cause === 'agent-restarts';
  return isInJournal ? `on ${node}: journalctl -u holdfast -e` : 'holdfast doctor';
}
