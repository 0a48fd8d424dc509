/* What the cluster's log holds about the WAL archive of one database (docs/dev/model/archive.md). */

import type { NodeId } from '../../../../model/ids.ts';
import { type Lineage, lastTerm } from '../replicas/lineage.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import { below, common, END, type Ranges, rangesOf, union, without } from './ranges.ts';
import { historyFiles, segmentAt, type WalLayout } from './wal-names.ts';

/** Invariant: a file of the lineage that is not owed is in the archive, or is older than this record or than `backup`. */
export interface Archive extends WalLayout {
  /** The `id` of the origin. */
  readonly origin: string;
  /** The last term, and when it began. */
  readonly term: number;
  readonly sinceMs: number;
  /** `timelines` is that of the primary of this term. Until then, the names of the files are not known. */
  readonly isDescribed: boolean;
  /** The numbers of the files that are not known to be archived. The last range has no end. */
  readonly owed: Ranges;
  /** The reports of this term, which stay while their nodes are away. */
  readonly holdings: Readonly<Record<string, Holding>>;
  readonly stall?: Stall | undefined;
  /** The first segment of the newest base backup. That segment is archived. */
  readonly backup?: number | undefined;
}

/** The overdue files that one node has. */
export interface Holding {
  readonly files: Ranges;
  /** Those for which its last attempt has failed, and the error for one of them. */
  readonly refused: Ranges;
  readonly error?: string | undefined;
}

/** The file at which the archiver of the primary is stuck. */
export interface Stall {
  readonly kind: 'fails' | 'hangs';
  readonly file: string;
}

/** It is void unless `term` is the last term. */
export interface ArchiveChange {
  readonly kind: 'archive';
  readonly term: number;
  /** These files are no longer owed. */
  readonly done?: Ranges | undefined;
  readonly holding?: Holding | undefined;
  /** Only the primary sends the following fields. */
  readonly archiver?: 'off' | Pick<Archive, 'stall' | 'backup'> | undefined;
  readonly layout?: WalLayout | undefined;
}

/** Older holes are forgotten, so that the record stays small. */
const RANGES_KEPT = 500;

/** The segment in which the present term began. The archiver of the primary is responsible for it and all later ones. */
export function firstOfTerm(layout: WalLayout, lineage: Lineage): number {
  return segmentAt(layout, lineage.at(-1)?.start ?? 0);
}

/** The term in which a segment was completed. */
export function termOf(layout: WalLayout, lineage: Lineage, segment: number): number | undefined {
  return lineage.findLast(({ start }) => segmentAt(layout, start) <= segment)?.term;
}

/** The owed files that earlier primaries have left. */
export function overdue(archive: Archive, lineage: Lineage): Ranges {
  const own = archive.isDescribed ? historyFiles(archive.timelines.slice(-1)) : [];
  return without(below(archive.owed, firstOfTerm(archive, lineage)), rangesOf(own));
}

/** The files that a restore from the newest base backup does not read. */
export function beforeBackup(archive: Archive): Ranges {
  const { backup = 0, timelines } = archive;
  const earlier = timelines.filter(({ start }) => segmentAt(archive, start) <= backup).slice(0, -1);
  return union([[0, backup]], rangesOf(historyFiles(earlier)));
}

/** A new term owes all from its start again, because the previous primary may have archived WAL that the lineage does not have. */
export function inLastTerm(
  { archive, origin, lineage }: ReplicaSet,
  nowMs: number,
): Archive | undefined {
  if (archive === undefined || archive.origin !== origin?.id) return undefined;
  if (archive.term === lastTerm(lineage)) return archive;
  const first = firstOfTerm(archive, lineage);
  return {
    ...archive,
    term: lastTerm(lineage),
    sinceMs: nowMs,
    isDescribed: false,
    owed: union(archive.owed, [[first, END]]).slice(-RANGES_KEPT),
    holdings: {},
    stall: undefined,
    backup: archive.backup !== undefined && archive.backup < first ? archive.backup : undefined,
  };
}

export function changedArchive(
  set: ReplicaSet,
  node: NodeId,
  change: ArchiveChange,
  nowMs: number,
): Archive | undefined {
  const { term, done = [], holding } = change;
  if (term !== lastTerm(set.lineage)) return set.archive;
  const leads = set.primary?.node === node;
  const { archiver, layout }: Partial<ArchiveChange> = leads ? change : {};
  if (archiver === 'off') return undefined;
  const archive = layout ? described(set, layout, nowMs) : set.archive;
  if (!archive?.isDescribed) return archive;
  const owed = without(archive.owed, leads ? done : below(done, firstOfTerm(archive, set.lineage)));
  const holdings = Object.entries({ ...archive.holdings, ...(holding && { [node]: holding }) }).map(
    ([holder, it]) => {
      const refused = common(it.refused, owed);
      const error = refused.length > 0 ? it.error : undefined;
      return [holder, { files: common(it.files, owed), refused, error }];
    },
  );
  return {
    ...archive,
    ...(archiver && { stall: archiver.stall, backup: archiver.backup }),
    owed,
    holdings: Object.fromEntries(holdings),
  };
}

/** The history file of each new timeline is owed, and that of an abandoned one no longer is. */
function described(set: ReplicaSet, layout: WalLayout, nowMs: number): Archive {
  const known: Archive = set.archive ?? {
    origin: set.origin?.id ?? '',
    term: lastTerm(set.lineage),
    sinceMs: nowMs,
    segmentBytes: layout.segmentBytes,
    timelines: [],
    isDescribed: false,
    owed: [[0, END]],
    holdings: {},
  };
  const added = layout.timelines.filter(
    ({ id, start }) => !known.timelines.some((it) => it.id === id && it.start === start),
  );
  const kept = common(known.owed, union(rangesOf(historyFiles(layout.timelines)), [[0, END]]));
  return {
    ...known,
    timelines: layout.timelines,
    isDescribed: true,
    owed: union(kept, rangesOf(historyFiles(added))),
  };
}
