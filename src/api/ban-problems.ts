import { primitiveOf } from '../model/ids.ts';
import { nextStep } from '../model/next-step.ts';
import type { FailureBan } from '../model/plan.ts';
import { reasonText } from '../model/reason-text.ts';
import { spanText } from '../model/text/duration.ts';
import { lacksThatMatter } from './readiness-problems.ts';
import type { StatusReport } from './requests.ts';
import type { StatusProblem } from './status-problem.ts';
import { viewOf } from './view/cluster-view.ts';

/**
 * Nodes on which a resource is no longer started, because it failed there. It runs elsewhere, with one node less for
 * the next failure. For resources that do not run or are blocked, this is reported with their other causes.
 */
export function banProblems(status: StatusReport): readonly StatusProblem[] {
  const { bans = [], assignments, wallMs } = status;
  const reported = new Set<string>([
    ...assignments.filter(({ node }) => node === undefined).map(({ instance }) => instance),
    ...viewOf(status).instances.flatMap((it) =>
      it.state === 'blocked' ? primitiveOf(it.instance) : [],
    ),
  ]);
  // A cleanup does not help while the node lacks something, and is not needed after the repair.
  const lacks = lacksThatMatter(status);
  return bans
    .filter(({ resource }) => !reported.has(resource))
    .filter((ban) => !isMissingCopy(status, ban))
    .filter(
      (ban) =>
        !lacks.some(({ node, resources }) => node === ban.node && resources.includes(ban.resource)),
    )
    .map((ban) => {
      const text = `${reasonText(ban)}: it will not be started there ${endText(ban, wallMs)}`;
      const next = nextStep(ban, ban.resource)?.command;
      return { severity: 'warning', code: 'node-barred', about: ban.resource, text, next };
    });
}

/** The copy that keeps failing on that node is a problem itself. */
function isMissingCopy({ assignments }: StatusReport, { resource, node }: FailureBan): boolean {
  return assignments.some(
    ({ node: place, reason }) =>
      place === undefined &&
      reason.rule === 'too-many-failures' &&
      reason.resource === resource &&
      reason.node === node,
  );
}

function endText({ untilMs }: FailureBan, wallMs: number): string {
  return untilMs === undefined
    ? 'until its failures are cleared'
    : `for another ${spanText(untilMs - wallMs)}`;
}
