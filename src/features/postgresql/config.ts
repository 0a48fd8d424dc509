import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { entriesOf, fieldOf } from '../../model/config-file/fields.ts';
import { DATABASE_LEVEL } from '../../model/levels.ts';
import { checkServers } from './config/check-servers.ts';
import { databaseCompounds } from './config/compounds.ts';
import { expandDatabases } from './config/expand.ts';

export const featureConfig: FeatureConfig = {
  keys: [],
  expand: expandDatabases,
  compounds: databaseCompounds,
  check: checkServers,
  newerValues: (file) =>
    entriesOf(fieldOf(file, 'resources'))
      .filter(([, body]) => fieldOf(body, 'agent') === 'postgresql')
      .map(([name]) => ({ path: ['resources', name, 'agent'], level: DATABASE_LEVEL })),
};
