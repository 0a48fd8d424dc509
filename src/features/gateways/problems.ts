import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import { resourceById } from '../../model/resources/resources.ts';
import { syncResource, troubleAttribute } from './model.ts';

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly gateways: GatewayProblemCode;
  }
}

type GatewayProblemCode = 'connections-not-kept';

export const featureStatus: FeatureStatus<GatewayProblemCode> = {
  problems: (status) =>
    status.facts.members.flatMap(({ node, presence, attributes }) => {
      const trouble = presence === 'joined' ? attributes?.[troubleAttribute] : undefined;
      if (trouble === undefined || resourceById(status, syncResource) === undefined) return [];
      const text = `connections would break at a failover to ${node}: ${trouble}`;
      const next = trouble.includes('UDP port')
        ? `on ${node}: nft list ruleset`
        : 'holdfast link status';
      return [problem('warning', 'connections-not-kept', node, text, next)];
    }),
  meanings: {
    'connections-not-kept': 'conntrackd on a node does not get the connections of the gateway.',
  },
};
