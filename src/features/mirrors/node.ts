import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { dataText, isCopiedTo, type MirrorConfig } from './model.ts';
import type { MirrorStatus } from './problems.ts';
import { mirrors } from './state.ts';

export const featureNode: FeatureNode = {
  report({ state }) {
    const { name = '', mirrors: all } = state.config ?? {};
    const own = all?.filter((mirror) => mirror.from === name || isCopiedTo(mirror, name));
    return own === undefined ? {} : { mirrors: own.map((mirror) => statusOf(mirror, state)) };
  },
};

function statusOf(config: MirrorConfig, state: ClusterState): MirrorStatus {
  const named = { mirror: config.id, from: config.from, data: dataText(config) };
  if (config.from === state.config?.name) return { ...named, state: 'original' };
  const { progress, isAccepted } = state.sections.of(mirrors).get(config.id) ?? {};
  if (progress === undefined || (isAccepted && progress.state === 'has-own-data')) {
    return { ...named, state: 'behind' };
  }
  const isGone = state.member(progress.node)?.presence !== 'joined';
  if (isGone && progress.state === 'current') return { ...named, state: 'stopped' };
  return { ...named, ...progress };
}
