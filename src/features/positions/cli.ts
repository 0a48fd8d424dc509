import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';

export const featureCommands: FeatureCommands = {
  noun: 'position',
  commands: loadVerbs('position', 'list get save reset', () => import('./cli/commands.ts')),
  subject: 'services',
};
