import { expect, test } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { CommitWatch } from '../../../src/core/node/commit-watch.ts';
import { nodeId } from '../../../src/model/ids.ts';

test('a node is outdated while its own disk keeps it from applying what is committed', () => {
  const watch = new CommitWatch();
  const isOutdated = (atMs: number, commit: number, applied: number): boolean => {
    const configuration = { voters: [], learners: [] };
    const status = { configuration, configurationIndex: 1, commit, applied, lastIndex: commit };
    watch.look(
      { role: 'follower', leader: nodeId('alpha'), configurationStatus: () => status },
      instant(atMs),
    );
    return watch.isOutdated(instant(atMs));
  };
  expect(isOutdated(0, 9, 5)).toBe(true);
  expect(isOutdated(10, 9, 9)).toBe(false);
  expect(isOutdated(20, 12, 9)).toBe(false);
  expect(isOutdated(2500, 14, 10)).toBe(true);
  expect(watch.stalledMs(instant(2500))).toBeUndefined();
  expect(isOutdated(2600, 14, 14)).toBe(false);
});

test('a node stays outdated while the reports of a long wait enter the log', () => {
  const watch = new CommitWatch();
  const isOutdated = (atMs: number, commit: number, lastIndex: number): boolean => {
    const configuration = { voters: [], learners: [] };
    const status = { configuration, configurationIndex: 1, commit, applied: commit, lastIndex };
    watch.look(
      { role: 'follower', leader: nodeId('alpha'), configurationStatus: () => status },
      instant(atMs),
    );
    return watch.isOutdated(instant(atMs));
  };
  expect(isOutdated(0, 5, 5)).toBe(false);
  expect(isOutdated(10, 5, 6)).toBe(false);
  expect(isOutdated(5000, 6, 9)).toBe(true);
  expect(isOutdated(5100, 9, 9)).toBe(false);
  expect(isOutdated(5200, 9, 12)).toBe(true);
  expect(isOutdated(7100, 12, 13)).toBe(false);
});

test('a node without a leader is outdated two seconds after the last message of the former one', () => {
  const watch = new CommitWatch();
  const configuration = { voters: [], learners: [] };
  const status = { configuration, configurationIndex: 1, commit: 5, applied: 5, lastIndex: 5 };
  const raft = { role: 'follower', configurationStatus: () => status } as const;
  watch.leaderHeard(instant(100));
  watch.look({ ...raft, leader: nodeId('alpha') }, instant(100));
  watch.look({ ...raft, leader: undefined }, instant(1900));
  expect([2000, 2100].map((atMs) => watch.isOutdated(instant(atMs)))).toEqual([false, true]);
});
