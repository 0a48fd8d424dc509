import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { changeLines } from './cli/change-lines.ts';

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {},
  subject: 'resources',
  async checkText(client, text) {
    if (text.includes('replicate'))
      await (await import('./cli/check-hosts.ts')).checkHosts(client, text);
  },
  doubts: async (before, after) => ({ lines: changeLines(before, after), agents: [] }),
  waitBeforeResult: async (client, change) =>
    change.status.facts.volumes !== undefined &&
    (await import('./cli/wait-for-volumes.ts')).waitForVolumes(client, change),
};
