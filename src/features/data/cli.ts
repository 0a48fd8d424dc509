import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {},
  subject: 'resources',
  async checkText(client, text) {
    const { namesKnownData } = await import('../../model/local-data/known-data.ts');
    if (namesKnownData(text))
      await (await import('./cli/check-first-starts.ts')).checkFirstStarts(client, text);
  },
};
