import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'run-here',
  commands: { 'run-here': () => import('./cli/run-here.ts') },
  subject: 'services',
};
