import { expect, test } from 'vitest';
import type { ClusterEvent } from '../../../src/model/event.ts';
import { nodeId } from '../../../src/model/ids.ts';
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

test('a power-off may be named under the next incarnation only if the node had asked to join', () => {
  const node = nodeId('alpha');
  const events = [
    { kind: 'node-joined', node, incarnation: 7 } as const,
    { kind: 'node-joined', node, incarnation: 9, unnoticed: 7 } as const,
  ].map((what, i): ClusterEvent => ({ number: i + 1, index: what.incarnation, atMs: i, what }));
  const verdict = (isJoining: boolean, count: number): string | undefined => {
    const past = new Past();
    past.poweredOff({ node, incarnation: 3, isJoining });
    return past.forgottenLoss(events.slice(0, count));
  };
  const forgotten = 'events: nothing of the power-off of alpha in incarnation 3';
  expect([verdict(true, 2), verdict(true, 1), verdict(false, 2)]).toEqual([
    undefined,
    forgotten,
    forgotten,
  ]);
});
