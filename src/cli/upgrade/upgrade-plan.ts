import { causeOf } from '../../api/progress-report.ts';
import { abstainingNodes, quorumState } from '../../api/quorum.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { StatusProblem } from '../../api/status-problem.ts';
import type { NodeId } from '../../model/ids.ts';
import { compareVersions } from '../../model/rules/condition-holds.ts';

/**
 * The nodes that still run another version, or another build of it (`rebuilt`), in the order in which they are upgraded: learners, then voters, then this
 * node, and the leader last: it hands over once.
 */
export function upgradeOrder(
  status: StatusReport,
  version: string,
  rebuilt: ReadonlySet<NodeId> = new Set(),
): readonly NodeId[] {
  const { facts, raft, self } = status;
  const rank = (node: NodeId): number => {
    if (node === raft.leader) return 3;
    if (node === self) return 2;
    return raft.voters.includes(node) ? 1 : 0;
  };
  return facts.members
    .filter(({ presence }) => presence === 'joined')
    .filter((member) => member.version !== version || rebuilt.has(member.node))
    .map(({ node }) => node)
    .toSorted((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
}

/** Why the next node must not be touched now, or undefined. */
export function upgradeObstacle(
  status: StatusReport,
  problems: readonly StatusProblem[],
  node: NodeId,
): string | undefined {
  const { facts } = status;
  if (quorumState(status) !== 'quorate') return 'no quorum';
  const away = facts.members.find(({ presence }) => presence === 'lost' || presence === 'down');
  if (away !== undefined) {
    return `${away.node} is ${away.presence}: bring it back, or remove it with "holdfast node remove ${away.node}"`;
  }
  if (facts.halt !== undefined) return 'the cluster is stopped: upgrade each node by its package';
  const critical = problems.find(({ severity }) => severity === 'critical');
  return critical?.text ?? quorumObstacle(status, node);
}

/** Whether a version is older than that of the node. The newer one may be the cause of a problem, so only the quorum forbids it. */
export function isDowngrade({ facts }: StatusReport, node: NodeId, version: string): boolean {
  return facts.members.some((it) => it.node === node && compareVersions(version, it.version) < 0);
}

/** Why the cluster would have no quorum while the node restarts. */
export function quorumObstacle(status: StatusReport, node: NodeId): string | undefined {
  const { facts, peers, raft, self } = status;
  if (quorumState(status) !== 'quorate') return 'no quorum';
  const isHeard = (voter: NodeId): boolean =>
    voter === self || peers.some((peer) => peer.node === voter && peer.heard && peer.agent);
  const behind = facts.members
    .filter((member) => member.behind !== undefined && causeOf(status, member.node) !== undefined)
    .map((member) => member.node);
  const without = [node, ...abstainingNodes(status), ...behind];
  const others = raft.voters.filter((voter) => !without.includes(voter) && isHeard(voter));
  const isNeeded = raft.voters.includes(node) && raft.voters.length > 2;
  if (isNeeded && others.length * 2 <= raft.voters.length) {
    return `without ${node}, only ${others.length} of ${raft.voters.length} voters would be left: no quorum`;
  }
  return undefined;
}

/** A node that worked in `before`, and has failed, left or begun to shut down since, in words. */
export function goneSince(before: StatusReport, now: StatusReport): string | undefined {
  const works = ({ facts, leaving = [] }: StatusReport, node: NodeId): boolean =>
    !leaving.includes(node) &&
    facts.members.some((member) => member.node === node && member.presence === 'joined');
  const gone = now.facts.members.find(({ node }) => works(before, node) && !works(now, node));
  return gone && `${gone.node} is no longer online`;
}
