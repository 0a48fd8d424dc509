import { expect, test } from 'vitest';
import { diskBugs, huntDiskBug } from './disk-bugs.ts';
import { runDisks } from './run-disks.ts';

/** Also the limit of each search for a bug: no seed up to here fails without one. `npm run soak` runs many more. */
const SEEDS = 400;

test('never two owners, no needless reset, and a proof in time while enough disks work', () => {
  const runs = Array.from({ length: SEEDS }, (_, at) => ({ seed: at + 1, ...runDisks(at + 1) }));
  expect(runs.filter(({ failure }) => failure !== undefined)).toEqual([]);
  expect(runs.filter(({ isTakenOver }) => isTakenOver).length).toBeGreaterThan(SEEDS / 2);
});

test.each(diskBugs)('the bug against $rule is found: $name', (bug) => {
  expect(huntDiskBug(bug, SEEDS)).toBeDefined();
});
