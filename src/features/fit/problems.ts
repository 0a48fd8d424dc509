import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { unfitCopies } from '../../model/fitness.ts';
import { primitiveOf } from '../../model/ids.ts';
import type { ClusterStatus } from '../../model/status.ts';

/** Copies that do not meet their conditions, and what that means for clients. */
export function fitnessProblems(facts: ClusterStatus): readonly StatusProblem[] {
  return unfitCopies(facts).map(({ instance, text }) =>
    problem('warning', 'resource-unfit', instance, text, `holdfast why ${primitiveOf(instance)}`),
  );
}
