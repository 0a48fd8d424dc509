import { expect, test } from 'vitest';
import { silenceOf } from './silence.ts';

const span = { beganMs: 1000, endedMs: 3000, watchedMs: 9000 };

function silenceWith(...gaps: [number, number][]) {
  const all = Array.from({ length: 100 }, (_, index) => index * 100);
  const answers = all.filter((atMs) => !gaps.some(([from, to]) => atMs > from && atMs < to));
  return silenceOf(answers, 100, span);
}

test('gaps before the event do not count', () => {
  expect(silenceWith([0, 900])).toEqual({ totalMs: 0, afterMs: 0 });
});

test('the recovery counts from the end of the event', () => {
  expect(silenceWith([1000, 3400])).toEqual({ totalMs: 2400, afterMs: 400 });
  expect(silenceWith([1000, 1500])).toEqual({ totalMs: 500, afterMs: 0 });
});

test('a restart after the first answers delays the recovery, and a short delay does not', () => {
  expect(silenceWith([1000, 3000], [4000, 8000])).toEqual({ totalMs: 6000, afterMs: 5000 });
  expect(silenceWith([1000, 3000], [4000, 4500])).toEqual({ totalMs: 2500, afterMs: 0 });
});

test('a service that never returns is silent until the end of the observation', () => {
  expect(silenceWith([1000, 20_000])).toEqual({ totalMs: 8000, afterMs: 6000 });
});
