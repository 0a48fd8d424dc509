import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { NewestRun } from '../../../../src/features/services/cli/newest-run.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('one run at a time, and the newest input last', async () => {
  const seen: string[] = [];
  let end: ((isDone: boolean) => void) | undefined;
  const runs = new NewestRun<string>((input) => {
    seen.push(input);
    return new Promise((resolve) => {
      end = resolve;
    });
  });
  for (const input of ['a', 'b', 'c']) runs.offer(input);
  expect(seen).toEqual(['a']);
  end?.(true);
  await vi.advanceTimersByTimeAsync(0);
  expect(seen).toEqual(['a', 'c']);
  end?.(true);
  await vi.advanceTimersByTimeAsync(600_000);
  expect(seen).toEqual(['a', 'c']);
});

test('work that fails is repeated after growing pauses, until it succeeds or there is a newer input', async () => {
  const seen: string[] = [];
  const runs = new NewestRun<string>(async (input) => {
    seen.push(input);
    return input === 'good';
  });
  runs.offer('bad');
  await vi.advanceTimersByTimeAsync(0);
  expect(seen).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(1000);
  expect(seen).toHaveLength(2);
  await vi.advanceTimersByTimeAsync(1999);
  expect(seen).toHaveLength(2);
  await vi.advanceTimersByTimeAsync(1);
  expect(seen).toHaveLength(3);
  runs.offer('good');
  await vi.advanceTimersByTimeAsync(600_000);
  expect(seen).toEqual(['bad', 'bad', 'bad', 'good']);
});
