import type { KnownCase } from './truth/wrong-screens.ts';

/** `npm run sim` counts these wrong screens apart from the failures (docs/dev/simulator.md#known-cases). */
export const knownCases: readonly KnownCase[] = [
  {
    seed: 260526721,
    profile: 'night',
    says: 'but pg does not run on charlie',
    cause: 'an agent that has restarted after a boot takes a copy without a probe for running',
  },
  {
    seed: 260526783,
    profile: 'night',
    says: 'but pg does not run on alpha',
    cause: 'an agent that has restarted after a boot takes a copy without a probe for running',
  },
  {
    seed: 1642016,
    profile: 'night',
    says: 'but cache runs on charlie',
    cause: 'just after a new join, a node omits a copy that has outlived its membership',
  },
  {
    seed: 260526869,
    profile: 'night',
    says: 'but .task-dump does not run on bravo',
    cause: 'not known',
  },
  {
    seed: 260526897,
    profile: 'night',
    says: 'but shop-balancer does not run on bravo',
    cause: 'not known',
  },
  {
    seed: 260526939,
    profile: 'night',
    says: 'timeline vip: down for 11161 ms',
    cause: 'not known',
  },
];
