import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem } from '../../api/status-problem.ts';
import { type NeedGrade, unmetIn } from '../../model/readiness/host-needs.ts';
import { type LackNotice, namesText } from '../../model/readiness/lacks.ts';

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly needs: NeedProblemCode;
  }
}

type NeedProblemCode = 'need-unmet';

export const featureStatus: FeatureStatus<NeedProblemCode> = {
  // An unmet need is often the cause of the problems of other features.
  rank: 0,
  problems: (status) => [
    ...noticesOf(status, ['outage', 'risk']).map(({ resource, text, next }) =>
      problem('warning', 'need-unmet', resource, text, next),
    ),
    ...noticesOf(status, ['note']).map(({ resource, text, next }) =>
      problem('note', 'need-unmet', resource, text, next),
    ),
  ],
  advice: (status) =>
    noticesOf(status, ['advice']).map(({ text, next }) => ({ text, command: next })),
  meanings: {
    'need-unmet':
      'a kernel setting, the firewall, an address, a program or a protection of a host is not as a resource needs it, and the node cannot repair that. Nothing is stopped or moved for it.',
  },
};

/** One for all nodes with the same finding. Resources that are stopped on purpose need nothing. */
function noticesOf(status: StatusReport, grades: readonly NeedGrade[]): readonly LackNotice[] {
  const unmet = status.facts.members
    .filter(({ presence }) => presence === 'joined')
    .flatMap(({ node, attributes }) => unmetIn(attributes).map((it) => ({ ...it, node })))
    .filter(({ grade }) => grades.includes(grade));
  if (unmet.length === 0) return [];
  const wanted = new Set(
    status.assignments.flatMap((it) => (it.reason.rule === 'intended-stop' ? [] : it.resource)),
  );
  const same = Map.groupBy(unmet, ({ resources, text, fix }) => `${resources} ${text} ${fix}`);
  return [...same.values()].flatMap((group) => {
    const [first] = group;
    const resources = first?.resources.filter((id) => wanted.has(id)) ?? [];
    if (first === undefined || resources.length === 0) return [];
    const on = `on ${namesText(group.map(({ node }) => node))}`;
    const text = `${namesText(resources)} ${on}: ${first.text}`;
    return { resource: resources[0], text, next: `${on}: ${first.fix}` };
  });
}
