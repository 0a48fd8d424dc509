import { describe, expect, test } from 'vitest';
import { failureWith, groupBugs } from './group-bugs.ts';
import { runGroup } from './run-group.ts';

/** Few, because `npm run soak` runs many. Each deliberate bug must be found within them as well. */
const seeds = [1, 2, 3, 4, 5, 15, 12] as const;

describe('groups of the coordination service under faults', () => {
  test('keep their promises to clients, and run in the same way under the same seed', () => {
    const results = seeds.map((seed) => runGroup(seed));
    expect(results.filter(({ failure }) => failure !== undefined)).toEqual([]);
    const answers = results.reduce((sum, result) => sum + result.answers, 0);
    expect(answers).toBeGreaterThan(5000);
    expect(runGroup(seeds[0])).toEqual(results[0]);
  });

  test.each(groupBugs)('with a server that $name are found out', (bug) => {
    expect(seeds.some((seed) => failureWith(bug, seed) !== undefined)).toBe(true);
  });
});
