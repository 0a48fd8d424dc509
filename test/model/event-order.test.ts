import { expect, test } from 'vitest';
import type { ClusterEvent } from '../../src/model/event.ts';
import { inOrderOfTime } from '../../src/model/event-order.ts';
import { nodeId } from '../../src/model/ids.ts';

/** Events by their times; a late one also has the number of the event that it follows. Returns their numbers in order. */
function orderOf(...list: readonly (readonly [atMs: number, follows?: number])[]): number[] {
  const what = { kind: 'leader-elected', node: nodeId('alpha'), term: 1 } as const;
  const events = list.map(
    ([atMs, follows], i): ClusterEvent => ({
      number: i + 1,
      index: i + 1,
      atMs,
      what,
      ...(follows === undefined ? {} : { follows }),
    }),
  );
  return inOrderOfTime(events).map(({ number }) => number);
}

test('only a late event moves, and not before the one that it follows', () => {
  expect(orderOf([100], [300], [200])).toEqual([1, 2, 3]);
  expect(orderOf([100], [300], [200, 1])).toEqual([1, 3, 2]);
  expect(orderOf([100], [300], [200, 2])).toEqual([1, 2, 3]);
});

test('a late event that could not move does not hold back another one', () => {
  expect(orderOf([100], [300], [150, 2], [200, 1])).toEqual([1, 4, 2, 3]);
});

test('a late event that could not move stays before one that happened after both', () => {
  expect(orderOf([100], [300], [299, 2], [900, 1])).toEqual([1, 2, 3, 4]);
});
