import { describe, expect, test } from 'vitest';
import { type Call, isLinearizable } from './linearizability.ts';

function write(written: string, beganAt: number, endedAt: number = Infinity): Call {
  return { written, read: undefined, beganAt, endedAt };
}

function read(value: string, beganAt: number, endedAt: number): Call {
  return { written: undefined, read: value, beganAt, endedAt };
}

describe('a history is linearizable', () => {
  test.each([
    ['if reads follow the writes', [write('a', 0, 1), read('a', 2, 3)]],
    [
      'if overlapping calls can be put in an order',
      [write('a', 0, 9), read('', 1, 2), read('a', 3, 4)],
    ],
    [
      'if a write without an answer took effect late',
      [write('a', 0), read('', 5, 6), read('a', 7, 8)],
    ],
    ['if a write without an answer never took effect', [write('a', 0), read('', 5, 6)]],
  ])('%s', (_, calls) => {
    expect(isLinearizable(calls, '')).toBe(true);
  });

  test.each([
    ['a read misses a finished write', [write('a', 0, 1), read('', 2, 3)]],
    [
      'two reads see two writes in different orders',
      [write('a', 0, 9), write('b', 0, 9), read('a', 10, 11), read('b', 12, 13)],
    ],
    ['a value comes back', [write('a', 0, 1), write('b', 2, 3), read('a', 4, 5)]],
  ])('not if %s', (_, calls) => {
    expect(isLinearizable(calls, '')).toBe(false);
  });
});
