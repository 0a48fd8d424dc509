import { RaftCore } from '../../../src/core/raft/core.ts';
import { History } from '../../../src/core/raft/history.ts';
import { type Bug, replaceMethod } from './bug.ts';

/** Mistakes about logs that are not whole. */
export const repairBugs: readonly Bug[] = [
  {
    name: 'damaged-node-votes',
    rule: 'R17',
    what: 'a node with a damaged log votes immediately',
    seedsMax: 20,
    firstSeed: 6,
    nodes: 3,
    protection: 'none',
    kinds: ['flipped bit after a power cut'],
    machines: (machines) => ({
      ...machines,
      node: (start) => machines.node({ ...start, disk: { ...start.disk, condition: 'whole' } }),
    }),
  },
  {
    name: 'snapshot-believed',
    rule: 'R18',
    what: 'a machine that returns from a snapshot is believed',
    seedsMax: 1,
    nodes: 3,
    protection: 'none',
    kinds: ['return from a snapshot'],
    methods: () => [replaceMethod(RaftCore, 'isSetBack', () => false)],
  },
  {
    name: 'other-history-unnoticed',
    rule: 'R19',
    what: 'entries with the same index and term count as equal',
    seedsMax: 1,
    nodes: 3,
    protection: 'none',
    kinds: ['other history'],
    methods: () => [replaceMethod(History, 'compare', () => 'same' as const)],
  },
];
