import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {},
  subject: 'resources',
  forcePromote: async (...wish) => (await import('./cli/choose-copy.ts')).forcePromote(...wish),
  async checkText(client, text) {
    if (text.includes('replicate'))
      await (await import('./cli/check-hosts.ts')).checkHosts(client, text);
  },
  async doubts(before, after) {
    const { changeLines } = await import('./cli/change-lines.ts');
    return { lines: changeLines(before, after), agents: [] };
  },
  waitBeforeResult: async (client, change) =>
    change.status.facts.volumes !== undefined &&
    (await import('./cli/wait-for-volumes.ts')).waitForVolumes(client, change),
};
