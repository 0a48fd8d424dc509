import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'files',
  commands: {
    'files diff': () => import('./cli/diff.ts'),
    'files push': () => import('./cli/push.ts'),
  },
  subject: 'services',
};
