import type { FeatureModel } from '../../model/feature-model.ts';
import { resourceId } from '../../model/ids.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { isVolume, withVolumes } from './model/parts.ts';
import { volumeBans } from './model/placement.ts';
import { allowStale } from './model/storage.ts';
import { portOf } from './model/volume.ts';
import { membersOf, volumeName, wantedVolumes } from './model/wanted.ts';

export const featureModel: FeatureModel = {
  completed: withVolumes,
  bans: volumeBans,
  mirrored: (config, { volumes = [] }, resource) =>
    volumes.flatMap(({ owner, paths }) =>
      membersOf(owner, config).includes(resource) ? paths : [],
    ),
  tools: (config) => (wantedVolumes(config).length === 0 ? [] : ['drbdadm', 'rsync', 'fuser']),
  raiseEffects: (_, { volumes = [] }) =>
    volumes
      .filter(({ paths }) => paths.length > 0)
      .map(({ name, paths }) => ({
        subject: name,
        text: `a backup that includes ${paths.join(' or ')} will fail on the secondary, which has old data there`,
        fix: `remove that from the backups of the secondary, or set ${allowStale} in the environment of the job`,
      })),
  hostNeeds({ primitive }) {
    if (!isVolume(primitive)) return [];
    const port = portOf({ slot: Number(primitive.parameters.slot) });
    const effect = 'the other copy of the volume gets no writes';
    return [{ kind: 'open-port', protocol: 'tcp', port, grade: 'risk', effect }];
  },
  ownerOf(config, resource) {
    const [found] = chainTo(config.resources, resourceId(resource));
    const isOwned = found
      ? isVolume(found)
      : wantedVolumes(config).some(({ owner }) => volumeName(owner.id) === resource);
    return isOwned ? { kind: 'setting', key: 'replicate' } : undefined;
  },
};
