import { expect, it, onTestFinished, vi } from 'vitest';
import { everySecond, shareWakeUp } from '../../../src/runtime/time/every-second.ts';

it('work moves onto other wake-ups while they come, and is never done much more often than once a second', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const times: number[] = [];
  const end = everySecond(() => times.push(performance.now()));
  for (const atMs of [1250, 2250, 3250, 3400, 4375]) {
    vi.advanceTimersByTime(atMs - performance.now());
    shareWakeUp();
  }
  vi.advanceTimersByTime(2500);
  end();
  vi.advanceTimersByTime(5000);
  expect(times).toEqual([1000, 2250, 3250, 4375, 5675, 6675]);
});
