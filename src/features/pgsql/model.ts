import { agentName } from '../../model/agents/agent-spec.ts';
import type { FeatureModel, Unpromotable } from '../../model/feature-model.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import type { Snapshot } from '../../model/plan.ts';
import { isRecordAttribute } from './model/commits.ts';
import { guardedDatabases } from './model/promotion-guard.ts';

export const featureModel: FeatureModel = {
  unpromotable: barredByGuard,
  // Which replica had caught up at the time of a backup says nothing about today.
  isPassingAttribute: isRecordAttribute,
  reportsLag({ agent, parameters }) {
    const names = `${agentName(agent)} ${kindOf(agent).command?.(parameters) ?? ''}`;
    return parameters.pgdata !== undefined || /pgsql|postgres/.test(names);
  },
};

function barredByGuard({ config, status }: Snapshot): readonly Unpromotable[] {
  return guardedDatabases(config, status).flatMap(({ resource, barred, complete: current }) =>
    barred.map((node) => ({
      resource,
      node,
      reason: { rule: 'data-outdated', resource, node, current },
    })),
  );
}
