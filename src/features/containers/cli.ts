import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'import',
  commands: { 'import compose': () => import('./cli/import-compose.ts') },
  before: 'import keepalived',
  subject: 'cluster',
};
