import type { ClusterConfig } from '../../model/config.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import type { LateProblem } from '../../model/config-file/problem-at.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { earlyAddressStops } from './config/early-address-stop.ts';
import { pgsqlCopy } from './model/pgsql-agent.ts';

export const featureConfig: FeatureConfig = {
  keys: [],
  hazards: (config) => [...earlyAddressStops(config), ...idleReinits(config)],
};

function idleReinits(config: ClusterConfig): readonly LateProblem[] {
  return allPrimitives(config).flatMap(({ id, meta, agent, parameters }) => {
    if (meta.reinit === undefined || pgsqlCopy(agent, parameters) !== undefined) return [];
    const message = `\`reinit\` has no effect on ${id}: it is for ocf:heartbeat:pgsql with rep_mode`;
    return [
      { path: ['resources', id, 'reinit'], message, hint: `holdfast resource set ${id} reinit=` },
    ];
  });
}
