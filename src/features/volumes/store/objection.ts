import { isSameData } from '../../../base/same-data.ts';
import type { Running } from '../../../core/store/feature-store.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { VOLUME_LEVEL } from '../../../model/levels.ts';
import type { Objection } from '../../../model/outcome.ts';
import { isWithin } from '../../../model/readiness/file-paths.ts';
import { allPrimitives, primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { isInUse, isVolume } from '../model/parts.ts';
import type { Volume } from '../model/volume.ts';
import { volumeFor, volumeName, type Wanted, wantedVolumes } from '../model/wanted.ts';

/** What an existing volume cannot become. */
export function againstChange(state: Running, next: ClusterConfig): Objection | undefined {
  const volumes = state.facts().volumes?.filter(({ nodes }) => nodes.length > 0) ?? [];
  const written = { resources: next.resources.filter((it) => !isVolume(it)) };
  const taken = volumes.find(({ name }) => resourceById(written, name) !== undefined);
  if (taken !== undefined)
    return {
      text: `the name ${taken.name} belongs to the volume of ${taken.owner}`,
      hint: 'use another name',
    };
  return [
    ...wantedVolumes(next).flatMap((wanted) => {
      const own = volumeFor(wanted, next, volumes);
      return againstOwn(wanted, own) ?? againstOthers(wanted, own, volumes) ?? [];
    }),
    ...volumes.flatMap((volume) => againstRename(volume, state.config, next) ?? []),
  ][0];
}

/** Under a new name and without `replicate`, a service would start on a directory whose data has not arrived yet. */
function againstRename(
  volume: Volume,
  before: ClusterConfig | undefined,
  next: ClusterConfig,
): Objection | undefined {
  if (before === undefined || !isInUse(volume)) return undefined;
  const heir = wantedVolumes(next).find((it) => volumeFor(it, next, [volume]) !== undefined);
  const tied = heir === undefined ? [] : primitivesOf(heir.owner);
  const added = allPrimitives(next).filter(
    (it) => !tied.includes(it) && resourceById(before, it.id) === undefined,
  );
  const renamed = allPrimitives(before).find(
    ({ id, agent }) =>
      volume.users.includes(id) &&
      resourceById(next, id) === undefined &&
      added.some((it) => isSameData(it.agent, agent)),
  );
  return (
    renamed && {
      text: `${renamed.id} cannot be renamed while its data leaves the volume ${volume.name}`,
      hint: 'change `replicate` first, with --wait',
    }
  );
}

function againstOwn(
  { owner, storage, sizeMb }: Wanted,
  volume: Volume | undefined,
): Objection | undefined {
  if (volume === undefined) return undefined;
  const anew = `to make a new one, remove \`replicate\` first: holdfast resource set ${volume.owner} replicate= --wait`;
  if (storage !== volume.storage)
    return { text: `the storage of the volume of ${owner.id} cannot change`, hint: anew };
  if (sizeMb !== undefined && sizeMb < volume.sizeMb)
    return {
      text: `the volume of ${owner.id} has ${volume.sizeMb}MB, and cannot shrink`,
      hint: anew,
    };
  return undefined;
}

/** The data of a directory must have left one place before it enters another. */
function againstOthers(
  { owner, paths }: Wanted,
  own: Volume | undefined,
  volumes: readonly Volume[],
): Objection | undefined {
  for (const volume of volumes) {
    if (own === undefined && volume.name === volumeName(owner.id))
      return {
        text: `the name ${volume.name} belongs to the volume of ${volume.owner}`,
        hint: 'use another name',
      };
    const used = [...volume.paths, ...volume.ordered].find((it) =>
      paths.some(
        (path) => (volume !== own || path !== it) && (isWithin(path, it) || isWithin(it, path)),
      ),
    );
    if (used !== undefined)
      return {
        text: `${used} is still in the volume of ${volume.owner}`,
        hint: `take it out of \`replicate\` there first, with --wait`,
      };
  }
  return undefined;
}

export function againstLowering(
  { volumes = [] }: ClusterStatus,
  level: number,
): Objection | undefined {
  const [first] = volumes;
  if (first !== undefined && level < VOLUME_LEVEL)
    return {
      text: `${first.owner} has replicated directories`,
      hint: `holdfast resource set ${first.owner} replicate=`,
    };
  const open = volumes.find(({ nodes, earlier, pin }) => nodes.length === 0 && (earlier ?? pin));
  return open && { text: `the volume of ${open.owner} is not set up yet`, hint: 'holdfast status' };
}
