import type { FeatureNode } from '../../core/node/feature-node.ts';
import { claimProtocol } from '../../model/lease/released.ts';

export const featureNode: FeatureNode = {
  part: ({ proposals }) => ({
    /** The host repeats a claim for as long as the start waits, so a lost one is not sent again. */
    answered(input, { state, self: node, incarnation, wallMs: atMs, now }): void {
      const instance = claimProtocol.answerIn(input);
      if (instance === undefined || !state.isReleased(instance)) return;
      const { index } = state;
      const command = { kind: 'unit-claimed', instance, node, incarnation, atMs } as const;
      proposals.add(`unit-claimed ${instance}`, command, (later) => later.index > index, now);
    },
  }),
};
