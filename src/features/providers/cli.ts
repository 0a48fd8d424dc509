import type { FeatureCommands } from '../../cli/feature-commands.ts';

/** The feature has no command of its own. */
export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {},
  subject: 'resources',
  async findings(client, status, nodes) {
    if (status.providerAddresses === undefined) return [];
    return await (await import('./cli/token-findings.ts')).tokenFindings(client, status, nodes);
  },
  async waitAfterChange(client, change) {
    if (change.status.providerAddresses === undefined) return;
    await (await import('./cli/wait-for-providers.ts')).waitForProviders(client, change);
  },
};
