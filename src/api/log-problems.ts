import type { NodeId } from '../model/ids.ts';
import { REPAIR_LEVEL } from '../model/levels.ts';
import { listText } from '../model/reason-text.ts';
import { abstainingVoters, quorumState, votersInReach } from './quorum.ts';
import type { LogTrouble, StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** Nodes whose log is damaged, or has another history, and a leader whose entries are refused. */
export function logProblems(status: StatusReport): readonly StatusProblem[] {
  const ofNodes = (status.logTroubles ?? []).map((trouble) => logProblem(trouble, status));
  return [...ofNodes, ...refusalProblems(status)];
}

function refusalProblems({
  refusedEntries,
  raft: { leader },
}: StatusReport): readonly StatusProblem[] {
  if (refusedEntries === undefined || leader === undefined) return [];
  const text =
    `the leader ${leader} repeats log entries that the cluster refuses (${refusedEntries.join(', ')}). ` +
    'This is a bug in holdfast: its journal has the reason. A restart stops no service';
  return [
    problem('warning', 'entries-refused', leader, text, `on ${leader}: systemctl restart holdfast`),
  ];
}

/** Set if the quorum is missing because such nodes do not vote. */
export function abstentionProblem(status: StatusReport): StatusProblem | undefined {
  const { raft } = status;
  const abstaining = abstainingVoters(status);
  const { reached, needed } = votersInReach(status);
  if (abstaining.length === 0 || reached.length - abstaining.length >= needed) return undefined;
  const silent = raft.voters.filter((voter) => !reached.includes(voter));
  const text =
    `no quorum: ${listText(abstaining)} cannot vote before a repair of the log, which needs a quorum of the other voters` +
    (silent.length === 0 ? '' : ` (no contact: ${silent.join(', ')})`);
  const [first] = silent;
  const next =
    first !== undefined && raft.voters.length - abstaining.length >= needed
      ? `on ${first}: systemctl start holdfast`
      : `if no other node has a newer log: systemctl stop holdfast; holdfast quorum recover --damaged ${abstaining.join(',')}; systemctl start holdfast`;
  return problem('critical', 'no-quorum', undefined, text, next);
}

function logProblem({ node, condition }: LogTrouble, status: StatusReport): StatusProblem {
  if (condition === 'damaged') return damageProblem(node, status);
  if (condition === 'disputed') {
    const text =
      `the cluster log of ${node} differs from that of the leader, so they may disagree about the configuration. ` +
      'Start all voters: the node that disagrees with the majority will then stop';
    return problem('critical', 'log-differs', node, text, 'holdfast quorum status');
  }
  const text =
    `the cluster log of ${node} differs from that of the majority, so ${node} neither votes nor runs resources. ` +
    'When you restart holdfast there, it moves its log aside and fetches that of the majority';
  const next = isSharedWitness(node, status)
    ? `on ${node}: systemctl restart holdfast-witness`
    : `on ${node}: systemctl restart holdfast`;
  return problem('critical', 'log-differs', node, text, next);
}

function damageProblem(node: NodeId, status: StatusReport): StatusProblem {
  const damage = `the cluster log of ${node} is damaged or in an older state`;
  if (node === status.self) {
    const stage =
      status.raft.leader === undefined
        ? 'it waits for a repair, which needs a quorum of the other voters. "holdfast status" on another node shows the cluster'
        : `it is being repaired by ${status.raft.leader}`;
    const text = `${damage}, so ${node} does not vote: ${stage}`;
    return problem('critical', 'log-damaged', node, text, 'journalctl -u holdfast -e');
  }
  const isQuorate = quorumState(status) === 'quorate';
  const stage =
    isQuorate && !hasOldLeader(status) ? 'it is being repaired' : 'it waits for a repair';
  const old = isQuorate && hasOldLeader(status) ? ', for which the leader must be upgraded' : '';
  const text = `${damage}, so ${node} does not vote: ${stage}${old}`;
  // The unit of a shared witness has another name.
  return problem('warning', 'log-damaged', node, text, `on ${node}: systemctl status 'holdfast*'`);
}

function hasOldLeader({ facts, raft }: StatusReport): boolean {
  return (facts.members.find(({ node }) => node === raft.leader)?.level ?? 1) < REPAIR_LEVEL;
}

function isSharedWitness(node: NodeId, { facts }: StatusReport): boolean {
  return facts.members.some((member) => member.node === node && member.isSharedWitness === true);
}
