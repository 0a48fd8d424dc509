import type { KnownCase } from './truth/wrong-screens.ts';

/** `npm run sim` counts these wrong screens apart from the failures (docs/dev/simulator.md#known-cases). */
export const knownCases: readonly KnownCase[] = [
  {
    // With --features shapes,disarm,maintenance,by-hand,renames.
    seed: 270402012,
    profile: 'storm',
    says: 'but cache runs on charlie',
    cause:
      'why says correctly where a copy of a former clone runs, but its state is unknown, because other copies may run too',
  },
];
