import type { Disarmed } from '../model/disarmed.ts';
import { spanText } from '../model/duration.ts';
import type { ResourceId } from '../model/ids.ts';
import { kindOf } from '../model/kinds/kinds.ts';
import { listText } from '../model/reason-text.ts';
import { primitivesOf } from '../model/resources.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

/** The command that lets the cluster act again. */
export function endOfMaintenance({ facts }: Pick<StatusReport, 'facts'>): string {
  return facts.disarmed?.manager === undefined
    ? 'holdfast maintenance off'
    : 'holdfast adopt status';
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
  const except = bound.length === 0 ? '' : `; not released from the lease: ${bound.join(', ')}`;
  return [problem('warning', 'disarmed', undefined, `${what}${except}`, next)];
}

function armingProblems({ facts }: StatusReport, { unarmed }: Disarmed): readonly StatusProblem[] {
  const away = facts.members.filter((it) => unarmed.includes(it.node) && it.presence !== 'joined');
  if (away.length === 0) {
    const text = `the cluster is being armed: it starts nothing before the probes on ${listText(unarmed)} have ended`;
    return [problem('warning', 'disarmed', undefined, text, 'holdfast wait')];
  }
  return away.map(({ node }) => {
    const text = `${node} is away, and may run resources outside the lease: the cluster starts and recovers nothing until it is back, or known to be off`;
    return problem(
      'critical',
      'node-unarmed',
      node,
      text,
      `once it is off: holdfast fence confirm ${node}`,
    );
  });
}
