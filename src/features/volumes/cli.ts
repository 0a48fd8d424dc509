import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { wantedVolumes } from './model/wanted.ts';

export const featureCommands: FeatureCommands = {
  noun: 'resource',
  commands: {},
  subject: 'resources',
  async checkText(client, text) {
    if (text.includes('replicate'))
      await (await import('./cli/check-hosts.ts')).checkHosts(client, text);
  },
  async doubts(before, after) {
    const known = before === undefined ? [] : wantedVolumes(before).map(({ owner }) => owner.id);
    const lines = wantedVolumes(after)
      .filter(({ owner }) => !known.includes(owner.id))
      .map(
        ({ owner }) =>
          `${owner.id}: replicated data crosses the network without encryption; use a private network, or a path through WireGuard`,
      );
    return { lines, agents: [] };
  },
  waitBeforeResult: async (client, change) =>
    change.status.facts.volumes !== undefined &&
    (await import('./cli/wait-for-volumes.ts')).waitForVolumes(client, change),
};
