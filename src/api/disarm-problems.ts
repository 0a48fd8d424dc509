import { isExclusive, type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { kindOf } from '../model/kinds/kinds.ts';
import type { Disarmed } from '../model/lease/disarmed.ts';
import { mayRunTwice } from '../model/lease/outlasting.ts';
import { listText } from '../model/reason-text.ts';
import { primitivesOf } from '../model/resources/resources.ts';
import { isLeftRunning } from '../model/runs/rivals.ts';
import { unreportedRuns } from '../model/runs/run-record.ts';
import { spanText } from '../model/text/duration.ts';
import { goneForGood } from './away-advice.ts';
import { silentVoter } from './partner-problems.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** The command that lets the cluster act again, or shows the node for which that waits. */
export function endOfMaintenance(status: StatusReport): string {
  const { facts } = status;
  const [awaited] = facts.disarmed?.phase === 'ending' ? facts.disarmed.unarmed : [];
  if (awaited !== undefined) return `holdfast status ${awaited}`;
  if (facts.disarmed?.manager !== undefined) return 'holdfast adopt status';
  const voter = silentVoter(status);
  return `${voter === undefined ? '' : `once ${voter} is back or removed: `}holdfast maintenance off`;
}

/** Resources of which the cluster cannot know whether the manager that it watches runs them. */
export function unseenResources({ facts, resources }: StatusReport): ReadonlySet<ResourceId> {
  const all = facts.disarmed?.manager === undefined ? [] : resources.flatMap(primitivesOf);
  return new Set(all.filter(({ agent }) => kindOf(agent).seesOnlyOwn).map(({ id }) => id));
}

export function disarmProblems(status: StatusReport, disarmed: Disarmed): readonly StatusProblem[] {
  if (disarmed.phase === 'ending') return armingProblems(status, disarmed);
  const { manager, reason, untilMs, holding, unreleased = [] } = disarmed;
  const next = endOfMaintenance(status);
  const why = reason === undefined ? '' : ` (${reason})`;
  const leftMs = (untilMs ?? 0) - status.wallMs;
  const end =
    untilMs === undefined
      ? ''
      : leftMs > 0
        ? `, for another ${spanText(leftMs)}`
        : ', until it has a quorum again';
  const what =
    manager === undefined
      ? `the cluster is disarmed${why}${end}: nothing is protected, and failures are not recovered`
      : `holdfast only watches, and protects nothing: ${manager} runs the resources`;
  const bound = [
    ...(holding.length === 0 ? [] : [`the resources of ${listText(holding)}`]),
    ...unreleased.map(({ instance, node }) => `${instance} on ${node}`),
  ];
  const except =
    bound.length === 0 ? '' : `; these still stop if their node is cut off: ${bound.join(', ')}`;
  return [problem('warning', 'disarmed', undefined, `${what}${except}`, next)];
}

function armingProblems(status: StatusReport, { unarmed }: Disarmed): readonly StatusProblem[] {
  const silent = status.facts.members.filter(
    ({ node, presence, behind }) => unarmed.includes(node) && (presence !== 'joined' || behind),
  );
  if (silent.length === 0) {
    const text = `the cluster is being armed: it starts nothing until it has checked what runs on ${listText(unarmed)}`;
    return [problem('warning', 'disarmed', undefined, text, 'holdfast wait')];
  }
  return silent.map(({ node, presence }) => {
    const [state, end] = presence === 'joined' ? ['behind', 'repaired'] : ['away', 'back'];
    const text = `${node} is ${state}, and its resources may still be running, because it is still disarmed. The cluster starts and recovers nothing until ${node} is ${end}, or known to be off`;
    return unarmedProblem(status, node, text);
  });
}

/** Nodes that have gone away from an armed cluster before they had taken over what they run. */
export function outsideProblems(status: StatusReport): readonly StatusProblem[] {
  const { members, level } = status.facts;
  const left = unreportedRuns(status.facts).filter((run) => {
    // In maintenance no node would take over anyway.
    if (status.facts.released?.includes(primitiveOf(run.instance))) return false;
    const member = members.find(({ node }) => node === run.node);
    if (isExclusive(run.instance) && isLeftRunning(run, member, level)) return true;
    return !mayRunTwice(status, primitiveOf(run.instance), level);
  });
  return [...Map.groupBy(left, ({ node }) => node)].map(([node, own]) => {
    const names = listText(own.map(({ instance }) => instance));
    const text = `${node} is away, and may still be running ${names}, which the cluster could not stop there. No other node takes over until ${node} is back, or known to be off`;
    return unarmedProblem(status, node, text);
  });
}

/** Otherwise the screen would only call these resources unknown, and a person might start them elsewhere. */
export function leftRunningProblems({ facts }: StatusReport): readonly StatusProblem[] {
  const runs = unreportedRuns(facts).filter((it) =>
    facts.released?.includes(primitiveOf(it.instance)),
  );
  return [...Map.groupBy(runs, ({ node }) => node)].map(([node, own]) => {
    const names = listText(own.map(({ instance }) => instance));
    const text = `${node} is away, and may still be running ${names} in maintenance: do not start a second copy`;
    return problem('warning', 'node-unarmed', node, text);
  });
}

function unarmedProblem(status: StatusReport, node: NodeId, text: string): StatusProblem {
  // A confirmation needs a quorum.
  const next =
    silentVoter(status) === node
      ? goneForGood(node).next
      : `once it is off: holdfast fence confirm ${node}`;
  return problem('critical', 'node-unarmed', node, text, next);
}
