import { describe, expect, it } from 'vitest';
import { allBugs, huntBug } from './hunt.ts';

// `npm run sim -- --bugs` hunts all of them, which takes minutes; .ci/run does that.
describe('deliberate bugs', () => {
  it('are at least twenty, each with a name of its own', () => {
    expect(allBugs.length).toBeGreaterThanOrEqual(20);
    expect(new Set(allBugs.map((bug) => bug.name)).size).toBe(allBugs.length);
  });

  it('are found, with the seed and the check that shows them', { timeout: 60_000 }, () => {
    const [easiest] = allBugs.toSorted((a, b) => a.seedsMax - b.seedsMax);
    if (easiest === undefined) throw new RangeError('there are no bugs');
    expect(huntBug(easiest, 1).found).toBeDefined();
  });
});
