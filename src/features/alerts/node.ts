import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { channelText } from './model.ts';
import { LoneAlerts } from './node/lone-alerts.ts';
import type { AlertReport } from './problems.ts';
import { alerts } from './state.ts';

export const featureNode: FeatureNode = {
  part: (around) => new LoneAlerts(around),
  report: ({ state }, assumed) =>
    state.config?.alerts === undefined ? {} : { alerts: alertReports(assumed ?? state) },
};

function alertReports(state: ClusterState): readonly AlertReport[] {
  const { statuses } = state.sections.of(alerts);
  return (state.config?.alerts ?? []).map(({ id, on, nodes, resources, channel }) => ({
    id,
    on,
    ...(nodes === undefined ? {} : { nodes }),
    ...(resources === undefined ? {} : { resources }),
    where: channelText(channel),
    status: statuses.find(({ alert }) => alert === id),
  }));
}
