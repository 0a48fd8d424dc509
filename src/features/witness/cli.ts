import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';

export const featureCommands: FeatureCommands = {
  noun: 'witness',
  commands: loadVerbs('witness', 'add run join list leave', () => import('./cli/commands.ts')),
  subject: 'nodes',
  after: { list: 'quorum' },
};
