import { Voter } from '../../../src/core/membership/voter.ts';
import { Evictions } from '../../../src/core/node/leader/evictions.ts';
import { StuckPeer } from '../../../src/core/node/members/stuck-peer.ts';
import { type Bug, replaceMethod } from './bug.ts';

const gray = { nodes: 3, protection: 'none', seedsMax: 12, kinds: ['gray: port blocked'] } as const;

/** Mistakes that show only when a node has heartbeats and cannot work. */
export const grayBugs: readonly Bug[] = [
  {
    name: 'never-evicts',
    rule: 'R20',
    what: 'a node that is behind keeps its lease, however long a failure waits',
    ...gray,
    firstSeed: 8,
    methods: () => [replaceMethod(Evictions, 'advance', () => undefined)],
  },
  {
    name: 'grants-after-eviction',
    rule: 'R20',
    what: 'voters continue to grant to an evicted node',
    ...gray,
    firstSeed: 8,
    methods: () => [
      replaceMethod(Voter, 'setApplied', (setApplied, [index, members]) =>
        setApplied(
          index,
          members.map(({ evicted: _, ...fact }) => fact),
        ),
      ),
    ],
  },
  {
    name: 'evicts-without-work',
    rule: 'R20',
    what: 'a node loses its lease only because it is behind',
    ...gray,
    heart: () => (input, step) => {
      if (input.kind !== 'agent' || input.message.kind !== 'pong') return step(input);
      const { progress } = input.message;
      if (progress?.behind === undefined) return step(input);
      const waiting = { ...progress, waitingSince: progress.ableAt };
      return step({ ...input, message: { ...input.message, progress: waiting } });
    },
  },
  {
    name: 'eviction-is-the-loss',
    rule: 'R20',
    what: 'the leader takes over from a node that it evicts, without promises and without a wait',
    ...gray,
    firstSeed: 7,
    methods: () => [
      replaceMethod(Evictions, 'advance', (advance, [context]) =>
        advance({
          ...context,
          append(command) {
            if (command?.kind !== 'evict') return undefined;
            const gone = { node: command.node, incarnation: command.incarnation };
            return context.append(
              { kind: 'lost', ...gone },
              { kind: 'down', ...gone, proof: 'lease' },
            );
          },
        }),
      ),
    ],
  },
  {
    name: 'pair-waits-for-ever',
    rule: 'R20',
    what: 'one of two voters never fences a peer that it hears',
    ...gray,
    firstSeed: 2,
    nodes: 2,
    protection: 'pair',
    profile: 'loss',
    methods: () => [replaceMethod(StuckPeer, 'look', () => undefined)],
  },
];
