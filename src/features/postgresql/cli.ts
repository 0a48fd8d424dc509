import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {
    'resource reinit': () => import('./cli/reinit.ts'),
  },
  before: 'resource force-promote',
  subject: 'resources',
  forcePromote: async (...wish) => (await import('./cli/choose-data.ts')).forcePromote(...wish),
  async checkText(client, text) {
    if (text.includes('postgresql'))
      await (await import('./cli/host-concerns.ts')).checkNewDatabases(client, text);
  },
  hostWarnings: async (client, config) =>
    config.databases
      ? (await import('./cli/host-concerns.ts')).databaseWarnings(client, config)
      : [],
  findings: async (client, status, nodes) =>
    status.databases
      ? (await import('./cli/host-concerns.ts')).databaseFindings(client, status, nodes)
      : [],
  waitBeforeResult: async (client, change) =>
    change.status.databases !== undefined &&
    (await import('./cli/wait-for-databases.ts')).waitForDatabases(client, change),
};
