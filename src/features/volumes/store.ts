import type { FeatureStore } from '../../core/store/feature-store.ts';
import type { Volume, VolumeCommand } from './model/volume.ts';
import { changeVolume } from './store/changes.ts';
import { followRemoval, followVolumes } from './store/follow.ts';
import { againstChange, againstLowering } from './store/objection.ts';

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
  removed: followRemoval,
  againstLowering,
  facts: ({ volumes }) => (volumes === undefined ? {} : { volumes }),
};
