import type { State } from '../../../core/store/state.ts';
import type { NodeId } from '../../../model/ids.ts';
import { ARCHIVE_LEVEL } from '../../../model/levels.ts';
import {
  type Archive,
  type ArchiveChange,
  changedArchive,
  inLastTerm,
} from '../model/archive/archive.ts';
import type { ReplicaSet } from '../model/replicas/replica-set.ts';

export function withArchiveChange(
  { level, lastMs }: State,
  set: ReplicaSet,
  node: NodeId,
  change: ArchiveChange,
): ReplicaSet {
  return level < ARCHIVE_LEVEL ? set : withArchive(set, changedArchive(set, node, change, lastMs));
}

/** The record of the archive follows a new term, and ends with its feature level. */
export function withCurrentArchive({ level, lastMs }: State, set: ReplicaSet): ReplicaSet {
  return withArchive(set, level < ARCHIVE_LEVEL ? undefined : inLastTerm(set, lastMs));
}

function withArchive(set: ReplicaSet, archive: Archive | undefined): ReplicaSet {
  const { archive: before, ...rest } = set;
  return archive === before ? set : { ...rest, ...(archive && { archive }) };
}
