import type { KnownCase } from './truth/wrong-screens.ts';

/** `npm run sim` counts these wrong screens apart from the failures (docs/dev/simulator.md#known-cases). */
export const knownCases: readonly KnownCase[] = [
  {
    seed: 110800770,
    profile: 'storm',
    says: 'but found32 runs on alpha',
    cause: 'a node that is no member does not probe a resource that is added meanwhile',
  },
];
