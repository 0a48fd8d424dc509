import type { Instance, SyncGroup, Track, Weight } from './node-settings.ts';
import { PRIORITY_OWNER } from './read-instance.ts';
import type { Remarks } from './remarks.ts';

/*
 * What the tracks of a file do in keepalived 2.2 (`vrrp_complete_instance`, `sync_group_tracking_init`). Its manual says that
 * weights become 0 in a sync group; the program does that for interfaces only.
 */

const noWeight: Weight = { points: 0, isReversed: false };
/** A file that subtracts this many points means FAULT. */
const FAULT_POINTS = 254;

/** The instance without the tracks that keepalived ignores, and with the weights that it uses. */
export function effectiveInstance(
  instance: Instance,
  groups: readonly SyncGroup[],
  remarks: Remarks,
): Instance {
  const { name, path, priority } = instance;
  const group = groups.find(({ members }) => members.includes(name));
  const isGrouped = group?.hasWeights === false;
  const isFixed = isGrouped || priority === PRIORITY_OWNER;
  const where = isGrouped ? 'in a sync group' : `with priority ${PRIORITY_OWNER}`;
  const tracks = instance.tracks.flatMap((track): readonly Track[] => {
    const { check, weight, at } = track;
    const [kind] = check.split(' ');
    if (
      !isFixed ||
      weight.points === 0 ||
      (kind === 'track_process' && priority !== PRIORITY_OWNER)
    )
      return [asScript(track)];
    if (kind === 'track_file' ? weight.points === 1 : kind === 'track_interface' && isGrouped) {
      remarks.adapted(
        path,
        at,
        `${check}: its weight does not count ${where}: a failure means FAULT`,
      );
      return [{ ...track, weight: { ...weight, points: 0 } }];
    }
    remarks.leftOut(path, at, `${check}: keepalived ignores it, because it has a weight ${where}`);
    return [];
  });
  return { ...instance, tracks };
}

export function effectiveGroup(group: SyncGroup): SyncGroup {
  return { ...group, tracks: group.tracks.map(asScript) };
}

/** A file adds its value times its weight, and its check fails while that value is not 0. */
function asScript(track: Track): Track {
  const { points, isReversed } = track.weight;
  if (!track.check.startsWith('track_file ') || points === 0) return track;
  const added = isReversed ? -points : points;
  if (added <= -FAULT_POINTS) return { ...track, weight: noWeight };
  return { ...track, weight: { points: -Math.abs(added), isReversed: added > 0 } };
}
