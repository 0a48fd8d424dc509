import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';

export const featureCommands: FeatureCommands = {
  noun: 'adopt',
  commands: {
    ...loadVerbs('adopt', 'keepalived pacemaker', () => import('./cli/begin-commands.ts')),
    'adopt status': () => import('./cli/status.ts'),
    ...loadVerbs('adopt', 'finish undo', () => import('./cli/handover-commands.ts')),
    'adopt step': () => import('./cli/step.ts'),
  },
  subject: 'cluster',
  after: { overview: 'import', list: 'import' },
};
