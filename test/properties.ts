import fc from 'fast-check';

/*
 * The cases of the property tests. Every run of the tests has the same ones, so that it judges a change and not its
 * luck; `npm run soak` sets HOLDFAST_RUNS=N and has N new ones for each property, from the seed in HOLDFAST_SEED.
 */
const { HOLDFAST_RUNS, HOLDFAST_SEED } = process.env;
fc.configureGlobal({
  ...(HOLDFAST_RUNS === undefined ? { seed: 1120 } : { numRuns: Number(HOLDFAST_RUNS) }),
  ...(HOLDFAST_SEED !== undefined && { seed: Number(HOLDFAST_SEED) }),
});

/** So many cases for a property, instead of the usual hundred. */
export function runs(count: number): fc.Parameters<unknown> {
  return HOLDFAST_RUNS === undefined ? { numRuns: count } : {};
}

/** For a property whose cases each take a second or so. With the usual number of the soak it would outlast its time limit. */
export function slowRuns(count: number): fc.Parameters<unknown> {
  return { numRuns: Math.min(Number(HOLDFAST_RUNS ?? count), 10 * count) };
}

export { fc };
