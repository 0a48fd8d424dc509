/* Keeps the records in line with the configuration and the members. */

import { canonicalJson } from '../../../base/canonical-json.ts';
import { sortedTexts } from '../../../base/order.ts';
import type { State } from '../../../core/store/state.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL, VOLUME_LEVEL } from '../../../model/levels.ts';
import { isInUse, isRuleOf } from '../model/parts.ts';
import { withoutNode } from '../model/rule.ts';
import { areSamePaths, SLOTS, type Volume } from '../model/volume.ts';
import {
  isLosingPaths,
  membersOf,
  needsPlainData,
  volumeFor,
  volumeName,
  type Wanted,
  wantedOf,
  wantedVolumes,
} from '../model/wanted.ts';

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
  // An earlier volume that the nodes have found keeps its slot.
  for (const volume of volumes.filter(({ nodes, isEnded }) => nodes.length === 0 && !isEnded)) {
    const slot = freeSlot(volumes);
    if (slot >= 0 && volumes.some((it) => it !== volume && it.slot === volume.slot))
      volumes = volumes.map((it) => (it === volume ? { ...it, slot } : it));
  }
  const next = volumes
    .map((it) => followed(withPresentPin(it, state), config))
    .map((it) => ({ ...it, former: it.former.filter((node) => state.members.get(node)) }))
    .filter(({ isEnded, former }) => !isEnded || former.length > 0);
  if (canonicalJson(next) !== canonicalJson(state.volumes ?? []))
    state.volumes = next.length === 0 ? undefined : next;
}

/** None while all slots are taken. */
function newVolume(wanted: Wanted, others: readonly Volume[], state: State): readonly Volume[] {
  const { owner, storage } = wanted;
  const name = volumeName(owner.id);
  const slot = freeSlot(others);
  if (slot < 0) return [];
  const id = `${name}-${Math.floor(state.lastMs).toString(36)}`;
  return [blankVolume({ id, name, slot, storage, owner: owner.id, index: state.index })];
}

function blankVolume(
  known: Pick<Volume, 'id' | 'name' | 'slot' | 'storage' | 'owner' | 'index'>,
): Volume {
  const lists = { nodes: [], paths: [], current: [], surveyed: [], ordered: [], former: [] };
  return { ...known, ...lists, users: [], sizeMb: 0, link: 'cut', copies: {} };
}

function freeSlot(volumes: readonly Volume[]): number {
  return Array.from({ length: SLOTS }).findIndex((_, at) => !volumes.some((it) => it.slot === at));
}

/** The plain directories of a removed node are gone. A volume that has no data yet begins again. */
function withPresentPin(volume: Volume, { members, index }: State): Volume {
  const { pin, current, paths, nodes, former } = volume;
  if (pin === undefined || members.get(pin) !== undefined) return volume;
  const heir = current.find((node) => members.get(node) !== undefined);
  if (heir !== undefined || paths.length > 0) return { ...volume, pin: heir ?? pin };
  const { id, name, slot, storage, owner } = volume;
  return {
    ...blankVolume({ id, name, slot, storage, owner, index }),
    former: [...former, ...nodes],
  };
}

function followed(volume: Volume, config: ClusterConfig): Volume {
  const { name, owner, nodes, paths, former, holder, pin, sizeMb } = volume;
  const wanted = wantedOf(config, volume);
  if (volume.isEnded) return volume;
  // An owner would stop together with a resource that it still depends on.
  const hasRules = config.rules.some((rule) => isRuleOf(name, rule));
  if (wanted === undefined && !isInUse(volume) && !hasRules)
    return {
      ...volume,
      isEnded: true,
      nodes: [],
      former: [...former, ...nodes],
      copies: {},
      earlier: undefined,
    };
  if (nodes.length === 0) return { ...volume, storage: wanted?.storage };
  const earlier = isLosingPaths(volume, config) ? volume.users : [];
  const copier = areSamePaths(wanted?.paths ?? [], paths) ? undefined : holder;
  return {
    ...volume,
    users: sortedTexts(new Set([...earlier, ...membersOf(owner, config)])),
    pin: needsPlainData(volume, config) ? (pin ?? holder) : copier,
    sizeMb: Math.max(sizeMb, wanted?.sizeMb ?? 0),
  };
}

export function followRemoval(state: State, node: NodeId): void {
  if (state.level < SAFE_DEFAULTS_LEVEL) return;
  state.volumes = state.volumes?.map((volume) => {
    const { [node]: _, ...earlier } = volume.earlier ?? {};
    return {
      ...volume,
      ...withoutNode(volume, node),
      index: state.index,
      grant: undefined,
      surveyed: volume.surveyed.filter((it) => it !== node),
      earlier: Object.keys(earlier).length === 0 ? undefined : earlier,
    };
  });
}
