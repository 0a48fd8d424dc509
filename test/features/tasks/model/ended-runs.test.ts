import { expect, test } from 'vitest';
import { EndedRuns } from '../../../../src/features/tasks/model/ended-runs.ts';

const open = (runs: readonly number[], upTo: number) => ({ kind: 'open', runs, upTo }) as const;

test('a run that has just ended is remembered, however many later ones have ended', () => {
  const later = Array.from({ length: 500 }, (_, index) => 1000 + index);
  const ended = new EndedRuns();
  expect(ended.forgettable([7, ...later], open([7], 5000))).toEqual([]);
  expect(ended.forgettable([7, ...later], open([], 7001))).toEqual(later);
  expect(ended.forgettable([7], open([], 9001))).toEqual([]);
  expect(ended.forgettable([7], open([], 9002))).toEqual([7]);
});

test('a run that an agent with an older log still calls open is over later', () => {
  const ended = new EndedRuns();
  expect(ended.forgettable([7], open([], 100))).toEqual([]);
  expect(ended.forgettable([7], open([7], 99))).toEqual([]);
  expect(ended.forgettable([7], open([], 2101))).toEqual([]);
  expect(ended.forgettable([7], open([], 4102))).toEqual([7]);
});
