import { expect, test } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { CommitWatch } from '../../../src/core/node/log/commit-watch.ts';
import { nodeId } from '../../../src/model/ids.ts';

/** A follower that looks at its log, and says whether it is outdated. */
function follower(
  watch = new CommitWatch(),
): (atMs: number, applied: number, commit: number, lastIndex: number) => boolean {
  const configuration = { voters: [], learners: [] };
  return (atMs, applied, commit, lastIndex) => {
    const status = { configuration, configurationIndex: 1, commit, applied, lastIndex };
    watch.look(
      { role: 'follower', leader: nodeId('alpha'), configurationStatus: () => status },
      instant(atMs),
    );
    return watch.isOutdated(instant(atMs));
  };
}

test('a node is outdated while its own disk keeps it from applying what is committed', () => {
  const watch = new CommitWatch();
  const isOutdated = follower(watch);
  expect(isOutdated(0, 5, 9, 9)).toBe(true);
  expect(isOutdated(10, 9, 9, 9)).toBe(false);
  expect(isOutdated(20, 9, 12, 12)).toBe(false);
  expect(isOutdated(2500, 10, 14, 14)).toBe(true);
  expect(watch.stalledMs(instant(2500))).toBeUndefined();
  expect(isOutdated(2600, 14, 14, 14)).toBe(false);
});

test('the wait for a commit and the wait for the own disk count together', () => {
  const isOutdated = follower();
  expect(isOutdated(0, 5, 5, 5)).toBe(false);
  expect(isOutdated(100, 5, 5, 6)).toBe(false);
  expect(isOutdated(1600, 5, 6, 6)).toBe(false);
  expect(isOutdated(2100, 5, 6, 6)).toBe(true);
  expect(isOutdated(2200, 6, 6, 6)).toBe(false);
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

test('a node that returns is outdated until it has all that its leader has committed', () => {
  const watch = new CommitWatch();
  const isOutdated = follower(watch);
  watch.leaderHeard(instant(0), 394);
  expect(isOutdated(0, 345, 345, 345)).toBe(true);
  expect(isOutdated(1000, 394, 394, 394)).toBe(false);
  watch.leaderHeard(instant(2000), 500);
  expect(isOutdated(2000, 400, 400, 400)).toBe(false);
  expect(isOutdated(4000, 450, 450, 450)).toBe(true);
  // After an override of the quorum the log of the leader may be shorter.
  watch.leaderHeard(instant(5000), 450);
  expect(isOutdated(5000, 450, 450, 450)).toBe(false);
});
