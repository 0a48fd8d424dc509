import { expect, test } from 'vitest';
import {
  type Account,
  checkCosts,
  IdleBudget,
} from '../../../../src/features/health/model/idle-budget.ts';

function filled(account: Account, count: number, everyMs = 500, cost = 1): IdleBudget<number> {
  const budget = new IdleBudget<number>(account);
  for (let key = 0; key < count; key += 1) budget.add(key, { everyMs, cost });
  return budget;
}

function intervalOf(budget: IdleBudget<number>, key: number): number {
  const first = budget.turnAfter(key, 0);
  return budget.turnAfter(key, first) - first;
}

test.each([
  ['own', 20, 500],
  ['own', 34, 1000],
  ['own', 100, 2500],
  ['others', 10, 500],
  ['others', 40, 2000],
  ['others', 67, 3500],
  ['others', 200, 10_000],
  ['exempt', 300, 500],
] as const)('%s: each of %i checks runs every %i ms', (account, count, ms) => {
  expect(intervalOf(filled(account, count), count - 1)).toBe(ms);
});

test('ten checks share a wake-up, and further ones are spread over the interval', () => {
  const budget = filled('own', 34);
  const turns = Map.groupBy(Array(34).keys(), (key) => budget.turnAfter(key, 0));
  const sizes = Object.fromEntries([...turns].map(([atMs, { length }]) => [atMs, length]));
  expect(sizes).toEqual({ 250: 10, 500: 10, 750: 4, 1000: 10 });
});

test('a few checks keep a very short interval', () => {
  expect(intervalOf(filled('others', 5, 100), 0)).toBe(100);
});

test('costly checks slow down first', () => {
  const budget = filled('own', 12, 2000, checkCosts.program);
  budget.add(12, { everyMs: 500, cost: checkCosts.plain });
  expect([intervalOf(budget, 0), intervalOf(budget, 12)]).toEqual([4000, 500]);
});

test('the full rate returns when other checks end', () => {
  const budget = filled('own', 21);
  expect(budget.isSlowed(0)).toBe(true);
  budget.delete(7);
  expect(budget.isSlowed(0)).toBe(false);
});
