import { expect, test } from 'vitest';
import type { ClusterEvent, Happening } from '../../../src/model/event.ts';
import { instanceId, nodeId } from '../../../src/model/ids.ts';
import { Stints } from './stints.ts';

const db = instanceId('db');
const alpha = nodeId('alpha');
const AHEAD_MS = 1_000_000;

/** The resource runs until second 30. The events say that its node was lost at second 10. */
function verdictAfter(between: (stints: Stints) => void, silentMs: number | 'unknown' = 22_000) {
  const stints = new Stints(8000);
  stints.change(db, alpha, true, 0);
  between(stints);
  stints.change(db, alpha, false, 30_000);
  const start = { kind: 'done', order: 1, action: 'start', outcome: 'started' } as const;
  const started: Happening = { ...start, instance: db, node: alpha, durationMs: 5 };
  const list: [number, Happening][] = [
    [0, started],
    [11_000, { kind: 'node-lost', node: nodeId('bravo'), incarnation: 4, silentMs: 1000 }],
    [32_000, { kind: 'node-lost', node: alpha, incarnation: 3, silentMs }],
    [33_000, started],
  ];
  const events = list.map(
    ([atMs, what], i): ClusterEvent => ({
      number: i + 1,
      index: i + 1,
      atMs: atMs + AHEAD_MS,
      what,
    }),
  );
  return stints.inventedDowntime(events, AHEAD_MS);
}

test('a downtime is false if the resource ran during it', () => {
  expect(verdictAfter(() => {})).toBe(
    'timeline db: down for 23000 ms (alpha is lost), but it ran on alpha for 20000 ms of them',
  );
  expect(verdictAfter(() => {}, 2000)).toBeUndefined();
});

test('an upper bound is not false, nor is the time on a node without a lease', () => {
  expect(verdictAfter(() => {}, 'unknown')).toBeUndefined();
  const cutOff = (stints: Stints): void => {
    for (let atMs = 12_000; atMs < 30_000; atMs += 100) stints.doubt(alpha, atMs);
  };
  expect(verdictAfter(cutOff)).toBeUndefined();
});
