import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {},
  subject: 'resources',
  forcePromote: async (...wish) => (await import('./cli/force-replica.ts')).forcePromote(...wish),
};
