/* Keeps the records in line with the configuration and the members. */

import { canonicalJson } from '../../../base/canonical-json.ts';
import type { State } from '../../../core/store/state.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { VOLUME_LEVEL } from '../../../model/levels.ts';
import { isInUse, ruleNames } from '../model/parts.ts';
import { areSamePaths, SLOTS, type Volume } from '../model/volume.ts';
import { volumeFor, volumeName, type Wanted, wantedOf, wantedVolumes } from '../model/wanted.ts';

export function followVolumes(state: State): void {
  const { config, level } = state;
  if (config === undefined || level < VOLUME_LEVEL) return;
  const all = wantedVolumes(config);
  if (all.length === 0 && state.volumes === undefined) return;
  let volumes = state.volumes ?? [];
  for (const wanted of all) {
    const known = volumeFor(wanted, config, volumes);
    volumes =
      known === undefined
        ? [...volumes, ...newVolume(wanted, volumes, state)]
        : volumes.map((it) => (it === known ? { ...it, owner: wanted.owner.id } : it));
  }
  const next = volumes
    .map((it) => followed(it, config))
    .map((it) => ({ ...it, former: it.former.filter((node) => state.members.get(node)) }))
    .filter(({ isEnded, former }) => !isEnded || former.length > 0);
  if (canonicalJson(next) !== canonicalJson(state.volumes ?? []))
    state.volumes = next.length === 0 ? undefined : next;
}

/** None while all slots are taken. */
function newVolume(wanted: Wanted, others: readonly Volume[], state: State): readonly Volume[] {
  const { owner, storage } = wanted;
  const name = volumeName(owner.id);
  const slot = Array.from({ length: SLOTS }).findIndex(
    (_, at) => !others.some((it) => it.slot === at),
  );
  if (slot < 0) return [];
  const id = `${name}-${Math.floor(state.lastMs).toString(36)}`;
  const layout = { id, name, slot, nodes: [], storage, sizeMb: 0, paths: [] };
  const standing = { current: [], index: state.index, link: 'cut' } as const;
  return [
    { ...layout, ...standing, owner: owner.id, surveyed: [], ordered: [], former: [], copies: {} },
  ];
}

function followed(volume: Volume, config: ClusterConfig): Volume {
  const { name, nodes, paths, ordered, former, holder, pin, sizeMb } = volume;
  const wanted = wantedOf(config, volume);
  if (volume.isEnded) return volume;
  // An owner would stop together with a resource that it still depends on.
  const hasRules = config.rules.some(({ id }) => ruleNames(name).includes(id));
  if (wanted === undefined && !isInUse(volume) && !hasRules)
    return { ...volume, isEnded: true, nodes: [], former: [...former, ...nodes], copies: {} };
  if (nodes.length === 0) return { ...volume, storage: wanted?.storage };
  const isMoving = !areSamePaths(wanted?.paths ?? [], paths) || !areSamePaths(ordered, paths);
  return {
    ...volume,
    pin: isMoving || paths.length === 0 ? (pin ?? holder) : undefined,
    sizeMb: Math.max(sizeMb, wanted?.sizeMb ?? 0),
  };
}
