import type { FeatureStore } from '../../core/store/feature-store.ts';
import type { Volume, VolumeCommand } from './model/volume.ts';
import { changeVolume } from './store/changes.ts';
import { followVolumes } from './store/follow.ts';
import { againstChange } from './store/objection.ts';

declare module '../../core/store/state.ts' {
  interface State {
    volumes?: readonly Volume[] | undefined;
  }
}

export const featureStore: FeatureStore<VolumeCommand & { readonly atMs: number }> = {
  kind: 'volume',
  apply: changeVolume,
  follow: followVolumes,
  objection: againstChange,
  againstLowering: ({ volumes: [volume] = [] }) =>
    volume && {
      text: `${volume.owner} has replicated directories`,
      hint: `holdfast resource set ${volume.owner} replicate=`,
    },
  facts: ({ volumes }) => (volumes === undefined ? {} : { volumes }),
};
