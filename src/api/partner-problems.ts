import { sortedTexts } from '../base/order.ts';
import { type NodeId, primitiveOf } from '../model/ids.ts';
import { listText } from '../model/reason-text.ts';
import { awayAdvice, partnerRemedies } from './away-advice.ts';
import { quorumState } from './quorum.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { viewOf } from './view/cluster-view.ts';

/** The partner in a stateless pair, if it is silent and the asked node continues without it. `status`: from `seenStatus`. */
export function missingPartner(status: StatusReport): NodeId | undefined {
  const { pair, peers, facts, interim } = status;
  if (pair === undefined || peers.some(({ heard }) => heard)) return undefined;
  if (facts.disarmed !== undefined || (status.options.maintenance && facts.released))
    return undefined;
  if (interim !== undefined) return pair.partner;
  const presence = facts.members.find(({ node }) => node === pair.partner)?.presence;
  const isAway = presence === 'lost' || presence === 'down';
  return isAway && quorumState(status) === 'quorate' ? pair.partner : undefined;
}

/** The other one of two nodes, if it is silent and has the only vote. */
export function silentVoter({ facts, raft, peers }: StatusReport): NodeId | undefined {
  if (facts.members.length !== 2 || raft.voters.length !== 1) return undefined;
  return peers.find(({ node, heard }) => !heard && raft.voters.includes(node))?.node;
}

/** The loss of the other one of two nodes. In a stateless pair only the code shows which of them had the vote. */
export function partnerProblem(status: StatusReport): StatusProblem | undefined {
  const node = missingPartner(status) ?? silentVoter(status);
  if (node === undefined) return undefined;
  const code = status.raft.voters.includes(node) ? 'no-quorum' : 'node-lost';
  const start = status.pair === undefined ? 'no quorum: ' : '';
  // A host that cannot write when it boots sends no heartbeats either.
  const text = `${start}${node} is down or cut off, or holdfast does not run there. ${consequence(status)}`;
  const silent = problem('critical', code, node, text, awayAdvice(status, node));
  return { ...silent, remedies: partnerRemedies(status, node) };
}

function consequence(status: StatusReport): string {
  const { self, interim, pair } = status;
  if (interim === undefined && missingPartner(status) === undefined) {
    return `Until it is back, ${self} cannot start or change anything, and this status may be out of date`;
  }
  const own = viewOf(status).instances.filter((it) => it.node === self && it.last === 'working');
  const names = sortedTexts(
    new Set(interim?.resources ?? own.map(({ instance }) => primitiveOf(instance))),
  );
  const alone = `${self} continues alone and runs ${names.length === 0 ? 'nothing' : listText(names)}`;
  return pair === undefined ? `${alone}. It starts no resource that must run only once` : alone;
}

/** The peer is back, and the asked node still acts by itself. */
export function returnProblem(status: StatusReport): StatusProblem | undefined {
  const { raft, self, peers, interim } = status;
  const node = peers.find((peer) => peer.heard && raft.voters.includes(peer.node))?.node;
  if (interim === undefined || node === undefined || quorumState(status) !== 'quorate')
    return undefined;
  const text = `${node} is back: the cluster is deciding where to place the resources that ${self} ran alone`;
  return problem('warning', 'peer-back', node, text, 'holdfast wait');
}
