import { awaitingProof } from '../model/fencing/awaiting-proof.ts';
import type { NodeId } from '../model/ids.ts';
import { evictionText } from '../model/nodes/eviction.ts';
import { loadIn } from '../model/nodes/load.ts';
import type { MemberStatus } from '../model/status.ts';
import { spanText } from '../model/text/duration.ts';
import { awayAdvice, switchOn } from './away-advice.ts';
import { namedCause } from './behind-problems.ts';
import { downProblem } from './down-problem.ts';
import { missingPartner } from './partner-problems.ts';
import { quorumState } from './quorum.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { isJoinAwaited, isOutdated } from './view/seen-status.ts';

/** After a start the voters wait for `detect.max` before they declare a node lost, and then need this long at most. */
const FIRST_LOSSES_MS = 5000;

/** A server with much memory and many disks needs minutes. */
const BOOT_MS = 300_000;

/** Nodes that are away, silent or unable to work. */
export function memberProblems(status: StatusReport): readonly StatusProblem[] {
  return status.facts.members.flatMap((member) => [
    ...memberProblem(status, member),
    ...fullDiskProblem(status, member),
  ]);
}

/** The node still works while its log has room in a file that exists already. */
function fullDiskProblem(
  { options }: StatusReport,
  { node, presence, attributes, diskTrouble }: MemberStatus,
): readonly StatusProblem[] {
  const isFull = (loadIn(attributes).disk ?? 0) >= 100;
  if (!isFull || presence !== 'joined' || diskTrouble !== undefined) return [];
  const others = options.disks ? ` or of ${options.disks}` : '';
  const text = `on ${node}, the disk of /var/lib/holdfast${others} is full, or was within the last 10 min: without free space the node cannot vote`;
  return [problem('warning', 'disk-trouble', node, text, `on ${node}: df -h /var/lib/holdfast`)];
}

function memberProblem(status: StatusReport, member: MemberStatus): readonly StatusProblem[] {
  const { node, presence } = member;
  if (node === missingPartner(status)) return [];
  const isAwaited =
    presence === 'down' && awaitingProof(member, status.facts, status, false).length > 0;
  if (isStillBooting(status, member) && !isAwaited) {
    const text = `${node} has not joined since the cluster started: it may still be booting`;
    return [problem('warning', 'node-lost', node, text, `on ${node}: systemctl status holdfast`)];
  }
  const since = spanText(status.wallMs - member.sinceMs);
  const isAway = presence === 'lost' || presence === 'down';
  if (isAway && Object.hasOwn(status.nodes, node) && status.nodes[node]?.role === 'witness') {
    // Its unit has another name if it is a shared witness.
    const look = `${switchOn(status, node)}on ${node}: systemctl status 'holdfast*'`;
    const text = `${node}, a witness, has been away for ${since}: nothing stops, but its vote is missing if a node fails`;
    return [problem('warning', 'node-lost', node, text, look)];
  }
  const why = member.evicted === undefined ? '' : ` (${evictionText(member.evicted)})`;
  if (
    presence === 'down' &&
    why !== '' &&
    isRunning(status, node) &&
    member.outlasting === undefined
  ) {
    const text = `${node} was lost ${since} ago${why}; it joins again by itself after the repair`;
    return [problem('critical', 'node-lost', node, text, `on ${node}: journalctl -u holdfast -e`)];
  }
  if (isAway && node === status.self && !status.lease.standing) {
    const text = `${node} was lost ${since} ago, and has not joined again yet`;
    return [problem('critical', 'node-lost', node, text, 'holdfast link status')];
  }
  if (presence === 'lost') {
    const how =
      status.options.takeover === 'fencing'
        ? 'its resources start elsewhere after a fence device or an operator has confirmed that it is off'
        : 'its resources start elsewhere as soon as it has had time to stop them';
    const text = `${node} was lost ${since} ago${why}: ${how}`;
    // While it is being fenced, it is meant to be off.
    const look =
      status.options.takeover === 'fencing'
        ? `on ${node}: systemctl status holdfast`
        : awayAdvice(status, node);
    const next = isVouchedFor(status, node)
      ? `once it is off: holdfast fence confirm ${node}`
      : look;
    return [problem('critical', 'node-lost', node, text, next)];
  }
  if (presence === 'down') return [downProblem(status, member)];
  if (presence === 'absent') {
    const text = `${node} was added to the cluster, but has never joined`;
    return [problem('note', 'node-absent', node, text, `on ${node}: systemctl start holdfast`)];
  }
  if (presence === 'joined' && member.diskTrouble !== undefined && node !== status.self) {
    const text = `${node} cannot write to its disk, so it does not vote: ${member.diskTrouble}`;
    return [problem('critical', 'disk-trouble', node, text, `on ${node}: df -h /var/lib/holdfast`)];
  }
  const peer = status.peers.find((item) => item.node === node);
  if (presence !== 'joined' || peer === undefined) return [];
  // Without a quorum the problem about that names the silent nodes.
  if (!peer.heard && quorumState(status) !== 'quorate') return [];
  if (!peer.heard) {
    const text =
      partialCutText(status, node) ?? `no heartbeats from ${node} for ${spanText(peer.forMs)}`;
    return [problem('warning', 'node-silent', node, text, 'holdfast link status')];
  }
  if (namedCause(status, node) !== undefined && !isJoinAwaited(status, member)) return [];
  if (peer.agent && isJoinAwaited(status, member)) {
    const text = `${node} has restarted, and has not joined again yet: its resources may have stopped`;
    return [problem('warning', 'node-lost', node, text, `on ${node}: systemctl status holdfast`)];
  }
  // No path is to blame if the log itself stands still, or for a node that is just back.
  if (peer.agent && peer.reportsLate && !peer.isReturning && !isOutdated(status)) {
    const text = `the reports of ${node} do not reach the cluster, so the state of its resources is unknown`;
    return [problem('warning', 'reports-late', node, text, 'holdfast doctor')];
  }
  if (peer.agent) return [];
  const text = `the agent of ${node} does not answer; its resources keep running`;
  return [problem('warning', 'agent-down', node, text, `on ${node}: journalctl -u holdfast -e`)];
}

function isRunning({ self, peers }: StatusReport, node: NodeId): boolean {
  return node === self || peers.some((peer) => peer.node === node && peer.heard);
}

/** Undefined unless other nodes hear this one and the asked node does not. */
export function partialCutText({ self, peers }: StatusReport, node: NodeId): string | undefined {
  if (!peers.some((peer) => peer.node === node && !peer.heard)) return undefined;
  const others = peers.filter(({ heard, hears }) => heard && hears.includes(node));
  if (others.length === 0) return undefined;
  const names = others.map((other) => other.node).join(', ');
  return `${self} receives no heartbeats from ${node}, but ${names} ${others.length === 1 ? 'does' : 'do'}: the network is partly down`;
}

/**
 * In a cold start of all hosts the slowest one is declared lost before it has joined. That is no failure: all others have
 * joined after it last did, and it was lost as soon as the first of them could notice its absence.
 */
function isStillBooting({ facts, options, wallMs }: StatusReport, member: MemberStatus): boolean {
  if (member.presence !== 'lost' && member.presence !== 'down') return false;
  const lostMs = member.lossesMs?.at(-1) ?? member.sinceMs;
  const joined = facts.members.filter(({ presence }) => presence === 'joined');
  const started = Math.min(...joined.map(({ sinceMs }) => sinceMs));
  const isOlder = joined.every(({ incarnation }) => incarnation > member.incarnation);
  const isFirstLoss =
    lostMs >= started && lostMs <= started + options.detectMaxMs + FIRST_LOSSES_MS;
  return isOlder && isFirstLoss && wallMs - started < BOOT_MS;
}

/** Whether only a person can say that a lost node is off. */
function isVouchedFor({ options, fencing }: StatusReport, node: MemberStatus['node']): boolean {
  return options.takeover === 'fencing' && fencing?.unfenceable.includes(node) !== false;
}
