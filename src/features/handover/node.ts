import type { FeatureNode } from '../../core/node/feature-node.ts';
import { HandoverPart } from './node/handover-part.ts';
import { liveHandovers } from './state.ts';

export const featureNode: FeatureNode = {
  part: (around) => new HandoverPart(around),
  report({ state }, assumed) {
    const handovers = assumed === undefined ? liveHandovers(state) : [];
    return handovers.length === 0 ? {} : { handovers };
  },
  hasWork: (state, node) => liveHandovers(state).some((it) => it.node === node),
};
