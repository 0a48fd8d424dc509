import { LeaderWatch } from '../../../src/core/raft/leader-watch.ts';
import { type Bug, replaceMethod } from './bug.ts';

/** Mistakes that show only on several sites, or with many nodes. */
export const siteBugs: readonly Bug[] = [
  {
    name: 'same-rank',
    rule: 'the time of a failover',
    what: 'all voters have the same rank, so they campaign simultaneously',
    seedsMax: 10,
    profile: 'loss',
    protection: 'none',
    witness: false,
    nodes: 3,
    sites: { sizes: [1, 1, 1], roundTripMs: 150 },
    methods: () => [
      replaceMethod(LeaderWatch, 'setDistance', (set, [_rank, roundTripMs]) => set(0, roundTripMs)),
    ],
  },
];
