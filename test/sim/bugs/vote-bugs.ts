import { type Instant, msBetween } from '../../../src/base/instant.ts';
import { Lease } from '../../../src/core/membership/lease.ts';
import { Raft } from '../../../src/core/raft/raft.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { acting, type Bug, replaceMethod } from './bug.ts';

const SILENT_MS = 300;

/** Mistakes when voters lose their votes because they are down. */
export const voteBugs: readonly Bug[] = [
  {
    name: 'dead-voters-stay',
    rule: 'P4',
    what: 'a voter that is down keeps its vote',
    seedsMax: 20,
    profile: 'loss',
    nodes: 5,
    protection: 'none',
    methods: () => [
      replaceMethod(Raft, 'step', (step, [input, now], raft) => {
        const { voters } = raft.configurationStatus().configuration;
        const isRemoval =
          input.kind === 'change-configuration' &&
          input.configuration.voters.length < voters.length;
        return isRemoval ? [] : step(input, now);
      }),
    ],
  },
  {
    name: 'silent-voters-not-counted',
    rule: 'R14',
    what: 'a node needs one grant less while voters are silent, as if the log had removed them',
    seedsMax: 20,
    firstSeed: 4,
    nodes: 5,
    protection: 'none',
    kinds: ['long partition'],
    methods: () => {
      const ackedAt = new Map<string, Instant>();
      return [
        replaceMethod(Lease, 'acked', (acked, [from, incarnation, sequence, sentAt, ms], lease) => {
          ackedAt.set(`${acting.self} ${from}`, sentAt);
          const isSilent = (voter: NodeId): boolean =>
            msBetween(ackedAt.get(`${acting.self} ${voter}`) ?? sentAt, sentAt) > SILENT_MS;
          for (const voter of [from, ...lease.voters.filter(isSilent).slice(0, 1)]) {
            acked(voter, incarnation, sequence, sentAt, ms);
          }
        }),
      ];
    },
  },
];
