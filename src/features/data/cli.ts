import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {},
  subject: 'resources',
  async checkText(client, text) {
    if (text.includes('systemd'))
      await (await import('./cli/check-first-starts.ts')).checkFirstStarts(client, text);
  },
};
