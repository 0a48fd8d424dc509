import { expect, test } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { CommitWatch } from '../../../src/core/node/commit-watch.ts';
import { nodeId } from '../../../src/model/ids.ts';

test('a node is outdated while its own disk keeps it from applying what is committed', () => {
  const watch = new CommitWatch();
  const isOutdated = (atMs: number, commit: number, applied: number): boolean => {
    const configuration = { voters: [], learners: [] };
    const status = { configuration, configurationIndex: 1, commit, applied, lastIndex: commit };
    watch.look({ leader: nodeId('alpha'), configurationStatus: () => status }, instant(atMs));
    return watch.isOutdated(instant(atMs));
  };
  expect(isOutdated(0, 9, 5)).toBe(true);
  expect(isOutdated(10, 9, 9)).toBe(false);
  expect(isOutdated(20, 12, 9)).toBe(false);
  expect(isOutdated(2500, 14, 10)).toBe(true);
  expect(watch.stalledMs(instant(2500))).toBeUndefined();
  expect(isOutdated(2600, 14, 14)).toBe(false);
});
