import { expect, test } from 'vitest';
import { Past } from './past.ts';

/** A resource dies without an event, and is back after four seconds. The events have nothing of it. */
function verdictAfter(between: (past: Past) => void): string | undefined {
  const past = new Past();
  const change = { name: 'db', node: 'alpha', isPowerOff: false };
  past.change({ ...change, isRunning: true, atMs: 0 });
  past.change({ ...change, isRunning: false, atMs: 10_000, unseenMs: 5000 });
  between(past);
  past.noticed('db', 'alpha');
  past.change({ ...change, isRunning: true, atMs: 14_000 });
  return past.forgottenTime([], 'db', 20_000);
}

test('a silent death counts in full if a monitor could find it', () => {
  const verdict = 'timeline db: down for 0 ms, but it was for 4000 ms';
  expect(verdictAfter(() => {})).toBe(verdict);
  expect(verdictAfter((past) => past.leaseEnded('bravo'))).toBe(verdict);
});

test('a monitor after the end of the lease cannot tell a silent death from the stop', () => {
  expect(verdictAfter((past) => past.leaseEnded('alpha'))).toBeUndefined();
});
