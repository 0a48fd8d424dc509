import type { KnownCase } from './truth/wrong-screens.ts';

/** `npm run sim` counts these wrong screens apart from the failures (docs/dev/simulator.md#known-cases). */
export const knownCases: readonly KnownCase[] = [
  {
    seed: 270210002,
    profile: 'night',
    says: 'but web runs on alpha',
    cause:
      'the report of a restart waits for the slow disk of a peer, which is not yet marked as behind',
  },
];
