/* Which of the WAL on one host belongs to the present lineage. */

import { kinship, lastTerm } from '../replicas/lineage.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import { type Archive, overdue, termOf } from './archive.ts';
import type { Mark, SavedFile, Stock } from './protocol.ts';
import { includes } from './ranges.ts';
import { numberOf, segmentAt } from './wal-names.ts';

export interface StockFile {
  readonly name: string;
  readonly file: number;
  readonly mark: Mark;
  /** The archiver of this node has finished it. */
  readonly isArchived: boolean;
}

/** Whether the data is a copy of the present primary, or that primary. */
export function isCurrent({ origin, lineage }: ReplicaSet, { label }: Stock): boolean {
  return (
    label !== undefined && label.set === origin?.id && lastTerm(label.lineage) === lastTerm(lineage)
  );
}

/** The files in pg_wal that are complete and have not diverged. A segment may also be there under the name of an older timeline. */
export function soundFiles(archive: Archive, set: ReplicaSet, stock: Stock): readonly StockFile[] {
  const { label, end, ledTerms } = stock;
  if (label === undefined || label.set !== set.origin?.id) return [];
  const kin = kinship(label.lineage, end, set.lineage);
  if (kin.kind === 'unrelated') return [];
  const limit = segmentAt(archive, kin.kind === 'diverged' ? kin.fork : end);
  const led = ledTerms.filter(({ term }) => set.lineage.some((it) => it.term === term));
  return [...stock.files].flatMap(([name, mark]) => {
    const file = numberOf(archive, name);
    if (file === undefined || file >= limit) return [];
    const isOwn = led.some(
      ({ term, timeline }) =>
        Number.parseInt(name.slice(0, 8), 16) === timeline &&
        (file < 0 || term === termOf(archive, set.lineage, file)),
    );
    // The number of a timeline can repeat, so a copy of an earlier term may have another history under the same name.
    if (file < 0 && !isOwn && !isCurrent(set, stock)) return [];
    return { name, file, mark, isArchived: isOwn && mark === 'done' };
  });
}

/** What to save before a repair replaces pg_wal. */
export function filesToSave(
  set: ReplicaSet,
  stock: Stock,
): readonly (SavedFile & { readonly file: number })[] {
  const { archive, lineage } = set;
  if (archive === undefined) return [];
  const wanted = overdue(archive, lineage);
  return soundFiles(archive, set, stock).flatMap(({ name, file, isArchived: isDone }) => {
    const term = termOf(archive, lineage, file);
    const isSaved = stock.saved.some((it) => it.term === term && it.name === name);
    return term === undefined || isSaved || !includes(wanted, file)
      ? []
      : { term, name, file, isDone };
  });
}
