import { cached } from '../../base/cached.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../ids.ts';

interface Row {
  readonly instance: InstanceId;
}

const positionsIn = cached((rows: readonly Row[]) =>
  Map.groupBy(rows.entries(), ([, row]) => primitiveOf(row.instance)),
);

/** The rows of these primitives, in the order of the list. The list is read only once, so it must never change. */
export function rowsOf<T extends Row>(
  rows: readonly T[],
  primitives: readonly ResourceId[],
): readonly T[] {
  if (rows.length === 0) return rows;
  const positions = positionsIn(rows);
  return [...new Set(primitives)]
    .flatMap((id) => positions.get(id) ?? [])
    .sort(([a], [b]) => a - b)
    .map(([, row]) => row as T);
}
