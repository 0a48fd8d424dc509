import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs, type NounFile } from '../../cli/load-verbs.ts';

const load = (): Promise<NounFile> => import('./cli/commands.ts');

export const featureCommands: FeatureCommands = {
  rank: 2,
  noun: 'service',
  commands: {
    ...loadVerbs('service', 'list', load),
    'service register': () => import('./cli/register.ts'),
    'service beat': () => import('./cli/beat.ts'),
    'service deregister': () => import('./cli/deregister.ts'),
    'service watch': () => import('./cli/watch.ts'),
    ...loadVerbs('service', 'maintenance', load),
  },
  subject: 'services',
  isWrittenInFile: true,
  upgradeChanges: async (config) =>
    (await import('./cli/upgrade-changes.ts')).serviceChanges(config),
  topics: {
    services: [
      'Names by which clients find what runs in the cluster. In the configuration: services: { web: { of: webs, port: 8080 } }. Instances that fail, move or stop leave the list immediately; before a planned stop they leave it first.',
      '',
      'With discovery: {} in the configuration, each node answers clients of Consul at 127.0.0.1:8500, and programs register themselves there or by holdfast service register. holdfast service watch NAME -- COMMAND runs a command after each change.',
      '',
      'holdfast service list shows every instance with its state. holdfast service maintenance takes some off the list while they continue to run.',
    ],
  },
};
