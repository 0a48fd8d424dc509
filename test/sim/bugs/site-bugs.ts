import type { Entry } from '../../../src/core/raft/entry.ts';
import { LeaderWatch } from '../../../src/core/raft/leader-watch.ts';
import { RaftLog } from '../../../src/core/raft/log.ts';
import { MESH_NODES_MAX } from '../../../src/model/cluster-size.ts';
import type { Command } from '../../../src/model/command.ts';
import { type Bug, replaceMethod } from './bug.ts';

const large = { nodes: MESH_NODES_MAX + 1, protection: 'none', services: false } as const;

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
  {
    name: 'relay-uncommitted',
    rule: 'P2',
    what: 'a voter passes on entries that are not committed',
    seedsMax: 20,
    ...large,
    kinds: ['isolated', 'power-off at an append'],
    methods: () => [
      replaceMethod(RaftLog, 'committedAfter', (after, [index, ...limits], log) =>
        index < log.baseIndex || index >= log.lastIndex
          ? after(index, ...limits)
          : log.messageFrom(index + 1, ...limits),
      ),
    ],
  },
  {
    name: 'relay-drops-loss',
    rule: 'P2',
    what: 'a voter leaves out the entry that ends the incarnation of a worker',
    seedsMax: 5,
    ...large,
    kinds: ['isolated'],
    methods: () => [
      replaceMethod(RaftLog, 'committedAfter', (after, args) => after(...args)?.map(withoutLoss)),
    ],
  },
];

function withoutLoss(entry: Entry): Entry {
  const isLoss = entry.kind === 'command' && (entry.command as Command).kind === 'lost';
  return isLoss ? { kind: 'no-op', index: entry.index, term: entry.term } : entry;
}
