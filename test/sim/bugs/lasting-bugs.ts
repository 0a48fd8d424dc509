import { CrashLoop } from '../../../src/core/membership/crash-loop.ts';
import { PeerWatch } from '../../../src/core/membership/peer-watch.ts';
import { ClusterClock } from '../../../src/core/node/members/cluster-clock.ts';
import { SectionStates } from '../../../src/core/store/section-states.ts';
import { agentLoop, clockAhead } from '../lasting-faults.ts';
import { type Bug, replaceMethod } from './bug.ts';

const loops = { nodes: 3, seedsMax: 12, kinds: [agentLoop.name] } as const;
const clocks = { nodes: 3, seedsMax: 12, kinds: [clockAhead.name] } as const;

/** Mistakes that show only when agents greet and die, or when a clock is years ahead for a while. */
export const lastingBugs: readonly Bug[] = [
  {
    name: 'greeting-counts-as-work',
    rule: 'crash loop',
    what: 'the first message of each agent begins a new grace',
    ...loops,
    firstSeed: 3,
    methods: () => [replaceMethod(CrashLoop, 'isOn', () => false)],
  },
  {
    name: 'all-nodes-give-up',
    rule: 'crash loop',
    what: 'a node whose agents die gives up its lease, whether another one can take over or not',
    ...loops,
    methods: () => [replaceMethod(PeerWatch, 'agentWorksMs', () => Number.POSITIVE_INFINITY)],
  },
  {
    name: 'bans-end-by-the-wall',
    rule: 'wall clock',
    what: 'the end of a ban for a duration stays when the clock is set',
    ...clocks,
    node: () => (input, step) =>
      input.kind === 'request' && input.request.kind === 'configure'
        ? step({ ...input, request: { ...input.request, isTimed: false } })
        : step(input),
  },
  {
    name: 'tokens-end-by-the-wall',
    rule: 'wall clock',
    what: 'the end of a join token stays when the clock is set',
    ...clocks,
    methods: () => [
      replaceMethod(SectionStates, 'convert', (convert, [change, index]) =>
        convert((items) => change(items, {}), index),
      ),
    ],
  },
  {
    name: 'one-clock-decides',
    rule: 'wall clock',
    what: 'the cluster follows a leader whose clock no other node has',
    firstSeed: 8,
    ...clocks,
    methods: () => [
      replaceMethod(ClusterClock, 'receive', (receive, [from, message, context]) => {
        if (!context.isLeading) receive(from, message, context);
      }),
    ],
  },
  {
    name: 'future-stays-after-restart',
    rule: 'wall clock',
    what: 'after a restart of all nodes, the leader ignores that the log ends in the future',
    ...clocks,
    methods: () => [replaceMethod(ClusterClock, 'roleChanged', () => undefined)],
  },
];
