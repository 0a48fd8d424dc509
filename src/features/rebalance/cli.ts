import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'rebalance',
  commands: { rebalance: () => import('./cli/rebalance.ts') },
  subject: 'resources',
};
