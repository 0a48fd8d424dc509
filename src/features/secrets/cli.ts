import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';

export const featureCommands: FeatureCommands = {
  noun: 'secret',
  commands: loadVerbs('secret', 'list set remove', () => import('./cli/commands.ts')),
  subject: 'cluster',
  async missingFor(client, config) {
    const { missingLines } = await import('./cli/secret-views.ts');
    return await missingLines(client, config);
  },
  async storeSecrets(client, values, report) {
    const { storeNew } = await import('./cli/store-secret.ts');
    await storeNew(client, values, report);
  },
};
