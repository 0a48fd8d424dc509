import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';

export const featureCommands: FeatureCommands = {
  noun: 'fence',
  commands: loadVerbs(
    'fence',
    'drbd-ban drbd-unban drbd-override',
    () => import('./cli/commands.ts'),
  ),
  subject: 'nodes',
  async hostWarnings(client, config) {
    return await (await import('./cli/warnings.ts')).drbdWarnings(client, config);
  },
};
