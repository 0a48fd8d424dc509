import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { atEndOf, noteAnswer, patienceOf } from '../../../src/runtime/systemd/patience.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => {
  noteAnswer(false);
  vi.useRealTimers();
});

function answerFor(ms: number, hasQueue: boolean) {
  for (let at = 0; at < ms; at += 100) {
    noteAnswer(hasQueue);
    vi.advanceTimersByTime(100);
  }
}

test('a limit does not run while systemd works off the queue of this agent', () => {
  const ended = vi.fn();
  atEndOf(patienceOf(2000), ended);
  answerFor(60_000, true);
  answerFor(1900, false);
  expect(ended).not.toHaveBeenCalled();
  answerFor(200, false);
  expect(ended).toHaveBeenCalledOnce();
});

test('a limit runs while systemd answers nothing, however many calls wait', () => {
  const ended = vi.fn();
  atEndOf(patienceOf(2000), ended);
  noteAnswer(true);
  vi.advanceTimersByTime(2000);
  expect(ended).toHaveBeenCalledOnce();
});
