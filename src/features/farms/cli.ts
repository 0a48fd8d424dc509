import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';

export const featureCommands: FeatureCommands = {
  rank: 3,
  noun: 'farm',
  commands: loadVerbs('farm', 'list status add remove drain', () => import('./cli/commands.ts')),
  subject: 'services',
  isWrittenInFile: true,
};
