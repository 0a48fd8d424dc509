import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { entriesOf, fieldOf } from '../../model/config-file/fields.ts';
import { ARCHIVE_LEVEL, DATABASE_LEVEL } from '../../model/levels.ts';
import { checkServers } from './config/check-servers.ts';
import { databaseCompounds } from './config/compounds.ts';
import { expandDatabases } from './config/expand.ts';
import { unsafeSettings } from './config/server-settings.ts';

export const featureConfig: FeatureConfig = {
  keys: [],
  expand: expandDatabases,
  compounds: databaseCompounds,
  check: checkServers,
  hazards: unsafeSettings,
  newerValues: (file) =>
    entriesOf(fieldOf(file, 'resources'))
      .filter(([, body]) => fieldOf(body, 'agent') === 'postgresql')
      .flatMap(([name, body]) => [
        { path: ['resources', name, 'agent'], level: DATABASE_LEVEL },
        ...restorePaths(fieldOf(body, 'with')).map((path) => ({
          path: ['resources', name, 'with', ...path],
          level: ARCHIVE_LEVEL,
        })),
      ]),
};

function restorePaths(parameters: unknown): readonly (readonly string[])[] {
  const paths = [
    ...entriesOf(parameters).map(([key]) => [key]),
    ...entriesOf(fieldOf(parameters, 'settings')).map(([key]) => ['settings', key]),
  ];
  return paths.filter((path) => path.join('.').toLowerCase() === 'settings.restore_command');
}
