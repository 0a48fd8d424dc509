import type { StatusReport } from '../../api/requests.ts';
import { primitiveOf } from '../../model/ids.ts';
import { type DataStatus, isDataStatus } from '../../model/local-data/data-status.ts';
import { allowsNode, dataTies } from '../../model/local-data/data-ties.ts';
import { listText, tieText } from '../../model/reason-text.ts';
import type { BackupContent } from './backup-file.ts';

/**
 * What a backup knows about the nodes with data, if the cluster lacks a part of that. In another cluster a node of the
 * same name may be a new machine, so the user must confirm each place.
 */
export function dataToRestore(
  { data, clusterId }: BackupContent,
  status: StatusReport,
): DataStatus | undefined {
  if (!isDataStatus(data)) return undefined;
  const placed = new Set(status.facts.data?.places.map(({ owner }) => primitiveOf(owner)));
  const isOther = clusterId !== status.clusterId;
  const places = data.places
    .filter(({ owner }) => !placed.has(primitiveOf(owner)))
    .map(({ owner, node, names, isGone = isOther }) => ({
      owner,
      node,
      names,
      ...(isGone && { isGone }),
    }));
  const movable = data.movable.filter(
    (id) => !placed.has(id) && status.facts.data?.movable.includes(id) !== true,
  );
  return places.length + movable.length === 0 ? undefined : { ...data, places, movable };
}

/** Resources that have started in a new cluster before the restore, so perhaps without their data. */
export function earlyStarts(
  { data, clusterId }: BackupContent,
  status: StatusReport,
): readonly string[] {
  if (!isDataStatus(data) || clusterId === status.clusterId) return [];
  return dataTies(status, status.facts).flatMap((tie) => {
    const saved = data.places.filter(({ owner }) => owner === tie.owner);
    if (saved.length === 0 || saved.some(({ node }) => allowsNode(tie, node))) return [];
    const nodes = listText(saved.map(({ node }) => node));
    return `${tieText(tie)}, but in the backup on ${nodes}: it may have begun empty; see holdfast resource data ${tie.user.unit}`;
  });
}
