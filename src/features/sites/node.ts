import type { FeatureNode } from '../../core/node/feature-node.ts';
import { GuardPart } from './node/guard-part.ts';
import { LeaderPart } from './node/leader-part.ts';
import { sitesReport } from './node/site-report.ts';

export const featureNode: FeatureNode = {
  part: (around) => [new GuardPart(around), new LeaderPart(around)],
  report: ({ state, wallMs }) =>
    state.config?.sites === undefined
      ? {}
      : { otherSites: sitesReport(state, state.config, wallMs) },
};
