import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';
import { alertSettings } from './config/settings.ts';

export const featureCommands: FeatureCommands = {
  noun: 'alert',
  commands: loadVerbs('alert', 'list create set delete test', () => import('./cli/commands.ts')),
  subject: 'tools',
  after: { overview: 'report', list: 'rule' },
  settings: { 'alert create': alertSettings, 'alert set': alertSettings },
};
