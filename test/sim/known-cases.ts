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
  {
    seed: 212875815,
    profile: 'storm',
    says: 'but side runs on bravo',
    cause:
      'as in 270402012: why names the right node for a copy of a former clone, with the state unknown',
  },
  {
    seed: 212875823,
    profile: 'storm',
    says: 'but db does not run on delta',
    cause:
      'delta has paused db, and has then learned of a disarm that it cannot carry out without a quorum',
  },
];
