import type { ClusterConfig } from '../../model/config.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { entriesOf, fieldOf } from '../../model/config-file/fields.ts';
import type { LateProblem } from '../../model/config-file/problem-at.ts';
import { DATABASE_LEVEL } from '../../model/levels.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { checkServers } from './config/check-servers.ts';
import { databaseCompounds } from './config/compounds.ts';
import { earlyAddressStops } from './config/early-address-stop.ts';
import { expandDatabases } from './config/expand.ts';
import { pgsqlCopy } from './model/pgsql-agent.ts';

export const featureConfig: FeatureConfig = {
  keys: [],
  expand: expandDatabases,
  compounds: databaseCompounds,
  check: checkServers,
  newerValues: (file) =>
    entriesOf(fieldOf(file, 'resources'))
      .filter(([, body]) => fieldOf(body, 'agent') === 'postgresql')
      .map(([name]) => ({ path: ['resources', name, 'agent'], level: DATABASE_LEVEL })),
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
