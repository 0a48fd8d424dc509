/* What the configuration asks for. */

import { sortedTexts } from '../../../base/order.ts';
import type { ClusterConfig, ResourceConfig } from '../../../model/config.ts';
import { type NodeId, nodeId, type ResourceId, resourceId } from '../../../model/ids.ts';
import { plainPath } from '../../../model/readiness/file-paths.ts';
import { partsOf } from '../../../model/resources/resource-settings.ts';
import { primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import { parseAmount } from '../../../model/text/amount.ts';
import { areSamePaths, type Volume } from './volume.ts';

export interface Wanted {
  /** The resource or group with `replicate`. */
  readonly owner: ResourceConfig;
  readonly paths: readonly string[];
  readonly nodes: readonly NodeId[] | undefined;
  readonly storage: string | undefined;
  readonly sizeMb: number | undefined;
}

type Resources = Pick<ClusterConfig, 'resources'>;

const MB = 2 ** 20;
/** The sizes that holdfast chooses are multiples of this. */
const STEP_MB = 1024;

/** A cache: the store asks after each entry, and these lists never change. */
const known = new WeakMap<Resources['resources'], readonly Wanted[]>();

export function wantedVolumes({ resources }: Resources): readonly Wanted[] {
  const wanted = known.get(resources) ?? resources.flatMap(wantedIn);
  known.set(resources, wanted);
  return wanted;
}

function wantedIn(owner: ResourceConfig): readonly Wanted[] {
  const inner = partsOf(owner).flatMap(wantedIn);
  if (owner.meta.replicate === undefined) return inner;
  const { paths, nodes, storage, size } = owner.meta.replicate;
  const amount = size === undefined ? undefined : parseAmount(size);
  const sizeMb = amount?.unit === 'size' ? Math.ceil(amount.bytes / MB) : undefined;
  const plain = sortedTexts(paths.map(plainPath));
  return [{ owner, paths: plain, nodes: nodes?.map(nodeId), storage, sizeMb }, ...inner];
}

/** Undefined: `replicate` has been removed. */
export function wantedOf(config: Resources | undefined, volume: Volume): Wanted | undefined {
  if (config === undefined || volume.isEnded) return undefined;
  return wantedVolumes(config).find(({ owner }) => owner.id === volume.owner);
}

/** The volume of an owner. One whose owner has lost `replicate` to another resource, as by a rename, goes along. */
export function volumeFor(
  { owner, paths }: Wanted,
  config: Resources,
  volumes: readonly Volume[] = [],
): Volume | undefined {
  const living = volumes.filter(({ isEnded }) => !isEnded);
  const isLeft = (volume: Volume): boolean =>
    wantedOf(config, volume) === undefined &&
    [...volume.paths, ...volume.ordered].some((path) => paths.includes(path));
  return living.find((it) => it.owner === owner.id) ?? living.find(isLeft);
}

/** Whether the plain directories of one node count at present. The first copy out of the volume can begin again on the other node. */
export function needsPlainData(volume: Volume, config: Resources): boolean {
  const { paths, ordered } = volume;
  const isEntering = wantedOf(config, volume)?.paths.some((path) => !paths.includes(path));
  return isEntering || paths.length === 0 || !areSamePaths(ordered, paths);
}

/** Whether some directory has to leave the volume. */
export function isLosingPaths(volume: Volume, config: Resources): boolean {
  const wanted = wantedOf(config, volume)?.paths ?? [];
  return [...volume.paths, ...volume.ordered].some((path) => !wanted.includes(path));
}

/** The primitives that use the directories. */
export function membersOf(owner: ResourceId, config: Resources): readonly ResourceId[] {
  const resource = resourceById(config, owner);
  return resource === undefined ? [] : primitivesOf(resource).map(({ id }) => id);
}

export function volumeName(owner: ResourceId): ResourceId {
  return resourceId(`${owner}-data`);
}

/** The size of a new volume without `size`. */
export function usualSizeMb(usedMb: number): number {
  return Math.max(2, Math.ceil((2 * usedMb) / STEP_MB)) * STEP_MB;
}
