import { unprovenOn } from '../model/fencing/awaiting-proof.ts';
import type { MemberStatus } from '../model/status.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** Whether this is the silent partner of the asked node, and only the word of a person can remove it. */
export function needsGoneWord(status: StatusReport, node: string): boolean {
  const { facts, peers, raft, self } = status;
  const member = facts.members.find((it) => it.node === node);
  if (member === undefined || node === self || facts.members.length !== 2) return false;
  if (peers.some((peer) => peer.node === node && peer.heard)) return false;
  const mayRun = member.presence === 'joined' || member.presence === 'lost';
  return !raft.quorate || mayRun || awaitsFencing(member, status);
}

export function awaitsFencing(member: MemberStatus, status: StatusReport): boolean {
  const canBeFenced = status.fencing?.unfenceable.includes(member.node) === false;
  return unprovenOn(member, status.facts, status, canBeFenced) !== undefined;
}

/** The only problem of a node that the cluster has removed. */
export function removalProblem({ self, removedBy }: StatusReport): StatusProblem | undefined {
  if (removedBy === undefined) return undefined;
  const text =
    `this machine was removed from the cluster, so it starts nothing. ` +
    `To use it again, delete its cluster data with this command, and then add it as a new node from ${removedBy}`;
  const clear =
    'systemctl stop holdfast && rm -r /var/lib/holdfast /etc/holdfast/node.* /etc/holdfast/authority.*';
  return problem('critical', 'own-trouble', self, text, clear);
}
