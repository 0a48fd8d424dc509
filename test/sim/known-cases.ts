import type { KnownCase } from './truth/wrong-screens.ts';

/** `npm run sim` counts these wrong screens apart from the failures (docs/dev/simulator.md#known-cases). */
export const knownCases: readonly KnownCase[] = [];
