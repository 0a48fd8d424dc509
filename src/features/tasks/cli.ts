import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';

export const featureCommands: FeatureCommands = {
  rank: 1,
  noun: 'task',
  commands: {
    ...loadVerbs('task', 'list run resume skip stop history', () => import('./cli/commands.ts')),
    'import crontab': () => import('./cli/crontab.ts'),
  },
  subject: 'services',
  after: { list: 'fence' },
  isWrittenInFile: true,
  why: async (...args) => (await import('./cli/why-task.ts')).whyTask(...args),
  upgradeChanges: async (config) => (await import('./cli/upgrade-changes.ts')).taskChanges(config),
  doubts: async (before, after) => (await import('./cli/task-doubts.ts')).taskDoubts(before, after),
};
