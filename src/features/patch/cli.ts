import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'cluster',
  commands: { 'cluster patch': () => import('./cli/patch.ts') },
  subject: 'cluster',
};
