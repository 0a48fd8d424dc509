import { agentName } from '../../model/agents/agent-spec.ts';
import type { FeatureModel } from '../../model/feature-model.ts';
import { kindOf } from '../../model/kinds/kinds.ts';

export const featureModel: FeatureModel = {
  reportsLag({ agent, parameters }) {
    const names = `${agentName(agent)} ${kindOf(agent).command?.(parameters) ?? ''}`;
    return parameters.pgdata !== undefined || /pgsql|postgres/.test(names);
  },
};
