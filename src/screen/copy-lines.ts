import type { StatusReport } from '../api/requests.ts';
import type { StatusProblem } from '../api/status-problem.ts';
import { isExclusive } from '../model/ids.ts';
import { cut, safeText } from './safe-text.ts';

/**
 * Messages name copies by their numbers, and the table has one row for all of them. These lines give the node of each copy, for
 * the resources of which `shown` names one; for all resources if it is undefined.
 */
export function copyLines(
  { assignments }: StatusReport,
  shown: readonly StatusProblem[] | undefined,
  width: number,
): readonly string[] {
  const words = new Set(shown?.flatMap(({ text }) => text.match(/[\w.-]+:\d+/g) ?? []));
  const copies = assignments.filter(({ instance }) => !isExclusive(instance));
  return [...Map.groupBy(copies, ({ resource }) => resource).values()].flatMap((own) => {
    if (shown !== undefined && !own.some(({ instance }) => words.has(instance))) return [];
    const places = own
      .filter(({ instance, node }) => node !== undefined || words.has(instance))
      .map(({ instance, node }) =>
        node === undefined ? `${instance} has no node` : `${instance} on ${node}`,
      );
    return places.length === 0 ? [] : [cut(safeText(`copies: ${places.join(', ')}`), width)];
  });
}
