import type { Reason } from '../model/reason.ts';
import { featureStatuses } from './feature-status.ts';
import type { StatusReport } from './requests.ts';
import type { ProblemCode, Severity, StatusProblem } from './status-problem.ts';

const severities: readonly Severity[] = ['critical', 'warning', 'note'];

/** These problems usually end by themselves once the resources run. */
const consequences: readonly ProblemCode[] = featureStatuses.flatMap(
  (feature) => feature.consequences ?? [],
);

/** The worst first, and of equally bad ones the causes before their consequences: only the first few are shown. */
export function inOrderOfUrgency(
  problems: readonly StatusProblem[],
  { assignments }: Pick<StatusReport, 'assignments'>,
): readonly StatusProblem[] {
  const dependents = new Set<string | undefined>(
    assignments.filter(({ reason }) => waitsForAnother(reason)).map(({ instance }) => instance),
  );
  const distance = ({ code, about }: StatusProblem): number => {
    if (consequences.includes(code)) return 2;
    return code === 'resource-not-running' && dependents.has(about) ? 1 : 0;
  };
  return problems.toSorted(
    (a, b) =>
      severities.indexOf(a.severity) - severities.indexOf(b.severity) || distance(a) - distance(b),
  );
}

function waitsForAnother(reason: Reason): boolean {
  if (reason.rule !== 'no-node') {
    return ['colocation', 'order', 'group', 'waits-for'].includes(reason.rule);
  }
  return reason.refusals.some(({ because }) => waitsForAnother(because));
}
