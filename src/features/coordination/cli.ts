import type { FeatureCommands } from '../../cli/feature-commands.ts';
import { loadVerbs } from '../../cli/load-verbs.ts';

export const featureCommands: FeatureCommands = {
  rank: 4,
  noun: 'tree',
  commands: {
    ...loadVerbs('tree', 'ls get set create delete stat', () => import('./cli/commands.ts')),
    'tree watch': () => import('./cli/watch.ts'),
    'tree export': () => import('./cli/export.ts'),
    'tree import': () => import('./cli/import.ts'),
    'tree reset': () => import('./cli/reset.ts'),
    lock: () => import('./cli/lock.ts'),
  },
  subject: 'services',
  topics: {
    coordination: [
      'A tree of data for applications: locks, leader election, shared configuration. Clients of ZooKeeper use it without changes. To turn it on, add to the configuration: coordination: {} for programs on the nodes, which connect to 127.0.0.1:2181, or coordination: { listen: [192.0.2.0/24] } for other machines, too. Those can only read, unless they have credentials or the section has remote-writes: true. On a node, root and the group holdfast-register may write.',
      '',
      'It runs on the voters of the cluster, or on the nodes in coordination.nodes, as the unit holdfast-coordination. A majority of them must run: with three nodes one may fail, with one or two none. To let it survive a failure, add a third node to the cluster, or name three nodes there.',
      '',
      'holdfast tree ls, get, set and others show and change the data. holdfast lock runs a command under a lock. holdfast backup create saves it, holdfast backup restore FILE --tree restores it, and holdfast tree reset begins with an empty tree.',
    ],
  },
  waitAfterChange: async (...args) =>
    (await import('./cli/wait-for-coordination.ts')).waitForCoordination(...args),
  removalWarnings: async (...args) =>
    (await import('./cli/release-server.ts')).removalWarnings(...args),
  releaseNode: async (...args) => (await import('./cli/release-server.ts')).releaseServer(...args),
  data: {
    word: 'tree',
    owner: 'the coordination service',
    effect: 'all sessions end',
    flagHelp: 'restore only the data of the coordination service (FILE.tree): it ends all sessions',
    exists: ({ coordination }) => coordination !== undefined,
    save: async (...args) => (await import('./cli/tree-backup.ts')).saveTree(...args),
    restore: async (...args) => (await import('./cli/tree-backup.ts')).restoreTree(...args),
  },
};
