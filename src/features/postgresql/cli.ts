import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {
    'resource reinit': () => import('./cli/reinit.ts'),
    'resource force-promote': () => import('./cli/force-promote.ts'),
  },
  before: 'resource manage',
  subject: 'resources',
  waitBeforeResult: async (client, change) =>
    change.status.databases !== undefined &&
    (await import('./cli/wait-for-databases.ts')).waitForDatabases(client, change),
};
