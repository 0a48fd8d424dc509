import type { FeatureNode } from '../../core/node/feature-node.ts';
import { drainingCopies } from './node/draining-copies.ts';
import { HandoverPart } from './node/handover-part.ts';
import { endsDrain, liveHandovers } from './state.ts';

export const featureNode: FeatureNode = {
  part: (around) => new HandoverPart(around),
  report({ state }, assumed) {
    const handovers = assumed === undefined ? liveHandovers(state) : [];
    return handovers.length === 0 ? {} : { handovers };
  },
  draining: drainingCopies,
  endsDrain,
  hasWork: (state, node) => liveHandovers(state).some((it) => it.node === node),
};
