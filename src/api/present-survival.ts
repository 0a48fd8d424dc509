import { fencingDoubt } from '../model/config-file/checks/unproven-fencing.ts';
import type { NodeId } from '../model/ids.ts';
import { type Survival, survivalOf } from '../model/quorum/survival.ts';
import { cutsPower } from '../model/quorum/two-node.ts';
import { quorumState } from './quorum.ts';
import { isVoteAwaited, presentNodes, redundancyOf } from './redundancy.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/**
 * The failures that the cluster survives at present. Undefined while it has problems, because these are more important.
 */
export function presentSurvival(status: StatusReport, namedMax?: number): Survival | undefined {
  const { facts, interim, twoNode, raft, peers } = status;
  if (quorumState(status) !== 'quorate' || interim !== undefined || facts.halt !== undefined) {
    return undefined;
  }
  // A node that cannot reach the log can neither vote nor take over.
  if (peers.some(({ heard, reportsLate }) => heard && reportsLate)) return undefined;
  if (status.logTroubles !== undefined) return undefined;
  if (presentNodes(status).some(({ behind }) => behind !== undefined)) return undefined;
  const nodes = presentNodes(status).map(({ node }) => node);
  const isTwoNode = twoNode !== undefined && twoNode.why.kind !== 'lack';
  // One of the two has just joined, and gets its vote in a moment; or it has a problem of its own.
  if (nodes.length === 0 || (isTwoNode && twoNode.why.kind !== 'pledged')) return undefined;
  const { staying, survives } = redundancyOf(status);
  // The risk ends by itself, and no remedy would help.
  if (survives === 0 && isVoteAwaited(status)) return undefined;
  // A voter that only this node does not hear may still vote for the others, so the risk may not exist.
  const isSilent = (node: NodeId): boolean => peers.some((p) => p.node === node && !p.heard);
  const isUnsure = nodes.some((node) => raft.voters.includes(node) && isSilent(node));
  if (survives === 0 && isUnsure) return undefined;
  return survivalOf(
    {
      nodes,
      voters: staying.length > 0 ? staying : raft.voters,
      spareVotes: survives,
      isTwoNode,
      canFence: nodes.every((node) => nodes.some((other) => canPowerOff(status, other, node))),
      config: status,
      internalParts: status.internalParts,
      level: facts.level ?? 1,
    },
    namedMax,
  );
}

function canPowerOff({ fencing }: StatusReport, runner: string, node: string): boolean {
  if (runner === node) return false;
  return (fencing?.devices ?? []).some(
    (device) =>
      cutsPower(device) &&
      fencingDoubt(device) === undefined &&
      device.nodes.some((name) => name === node) &&
      device.runners.some((name) => name === runner),
  );
}

/** Says so where all nodes are there, and the failure of one of them stops services. */
export function survivalProblems(status: StatusReport): readonly StatusProblem[] {
  const { members } = status.facts;
  const survival = presentSurvival(status);
  const isWhole = presentNodes(status).length === members.length;
  if (survival === undefined || !isWhole || !isAtRisk(survival)) return [];
  const { text, remedies } = survival;
  const code = members.length === 1 ? 'single-node' : 'single-point-of-failure';
  return [{ ...problem('note', code, undefined, text, remedies[0]?.command), remedies }];
}

/** Whether one failure stops services, and this was not accepted. */
export function isAtRisk({ pointsOfFailure, isAccepted }: Survival): boolean {
  return pointsOfFailure.length > 0 && !isAccepted;
}
