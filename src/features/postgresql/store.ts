import type { FeatureStore } from '../../core/store/feature-store.ts';
import type { ReplicaSet, SetCommand } from './model/replicas/replica-set.ts';
import { changeSet } from './store/changes.ts';
import { followSets } from './store/follow.ts';
import { againstOtherServer } from './store/objection.ts';

declare module '../../core/store/state.ts' {
  interface State {
    replicaSets?: readonly ReplicaSet[] | undefined;
  }
}

export const featureStore: FeatureStore<SetCommand & { readonly atMs: number }> = {
  kind: 'replica-set',
  reportsProgress: true,
  apply: changeSet,
  objection: againstOtherServer,
  follow: followSets,
  facts: ({ replicaSets }) => (replicaSets === undefined ? {} : { replicaSets }),
};
