import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { CalmCollector } from '../../src/daemon/calm-collector.ts';

const MB = 2 ** 20;
let heap: { liveBytes: number; garbageBytes: number };
let collections: number;
let collector: CalmCollector;

beforeEach(() => {
  heap = { liveBytes: 20 * MB, garbageBytes: 0 };
  collections = 0;
  vi.stubGlobal('gc', () => {
    heap.garbageBytes = 0;
    collections += 1;
  });
  collector = new CalmCollector(() => heap.liveBytes + heap.garbageBytes);
});
afterEach(() => vi.unstubAllGlobals());

function look(...indices: readonly (number | undefined)[]): void {
  for (const index of indices) collector.look(index);
}

test('frees the garbage of a large change once the log has been unchanged for three looks', () => {
  heap.garbageBytes = 50 * MB;
  look(1, 2, 3, 4, 5, 5, 5);
  expect(collections).toBe(0);
  look(5);
  expect([collections, heap.garbageBytes]).toEqual([1, 0]);
});

test('does not stall the agent while that could delay a failover, or just after', () => {
  heap.garbageBytes = 50 * MB;
  look(5, 5, 5, undefined, undefined, undefined, undefined, 5, 5);
  expect(collections).toBe(0);
  look(5);
  expect(collections).toBe(1);
});

test.each([
  ['has hardly grown', 15 * MB],
  ['would take too long to collect', 300 * MB],
])('leaves a heap alone that %s', (_, garbageBytes) => {
  heap.garbageBytes = garbageBytes;
  look(5, 5, 5, 5, 5);
  expect(collections).toBe(0);
});

test('does not collect again for memory that is in use, but for new garbage', () => {
  heap.liveBytes += 50 * MB;
  look(5, 5, 5, 5, 5, 5, 5, 5);
  expect(collections).toBe(1);
  heap.garbageBytes = 20 * MB;
  look(5);
  expect(collections).toBe(2);
});

test('works in a process that was started without --expose-gc', () => {
  vi.stubGlobal('gc', undefined);
  heap.garbageBytes = 50 * MB;
  expect(() => look(5, 5, 5, 5)).not.toThrow();
});
