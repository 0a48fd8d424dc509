import type { FeatureNode } from '../../core/node/feature-node.ts';
import { append, refuse } from '../../core/node/next-command.ts';
import { DRBD_LEVEL } from '../../model/levels.ts';

export const featureNode: FeatureNode = {
  planned(request, { state }) {
    if (request.kind !== 'drbd-ban') return undefined;
    if (state.level < DRBD_LEVEL) {
      const message = `the handlers for DRBD need feature level ${DRBD_LEVEL}`;
      return refuse('bad-request', message, 'holdfast cluster upgrade --finish');
    }
    const { kind, change, drbd, node, peers, index, by } = request;
    return append({ kind, change, drbd, node, peers, index, by });
  },
};
