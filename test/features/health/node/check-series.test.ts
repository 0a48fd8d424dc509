import { expect, test } from 'vitest';
import { addMs, instant } from '../../../../src/base/instant.ts';
import type { HealthAnswer } from '../../../../src/features/health/model/protocol.ts';
import { CheckSeries } from '../../../../src/features/health/node/check-series.ts';

const timing = { everyMs: 500, timeoutMs: 500, fall: 2 };
const passed = { kind: 'passed', text: 'ok' } as const;
const refused = { kind: 'failed', cause: 'refused', text: 'refused' } as const;
const silent = { kind: 'failed', cause: 'no-answer', text: 'silent' } as const;

/** A series whose checks are made when it asks for them. */
class Run {
  now = instant(0);
  readonly series = new CheckSeries(this.now);

  get next(): ReturnType<CheckSeries['next']> {
    return this.series.next(timing, false, this.now);
  }

  /** Returns what the series shows afterwards. */
  check(finding: HealthAnswer['finding'], more: Partial<HealthAnswer> = {}): string | undefined {
    const { delayMs, timeoutMs } = this.next;
    const answer = { id: 1, finding, agoMs: finding === silent ? timeoutMs : 2, ...more };
    this.now = addMs(this.now, delayMs + answer.agoMs);
    this.series.take(answer, timing, this.now);
    return this.series.seen?.kind;
  }
}

test('two timeouts follow each other without a pause, and the failure dates from the first', () => {
  const run = new Run();
  expect([passed, silent, silent].map((it) => run.check(it))).toEqual([
    'passing',
    'passing',
    'failing',
  ]);
  expect([run.series.seen?.since, run.now]).toEqual([500, 1500]);
});

test('the frequent checks after a start do not reach a verdict sooner', () => {
  const run = new Run();
  while (run.check(refused) === undefined);
  expect(run.now).toBeGreaterThan(250);
});

test('only prompt answers are repeated in silence', () => {
  const run = new Run();
  run.check(passed);
  expect(run.next.repeat).toEqual({ everyMs: 500, withinMs: 250 });
  run.check(passed, { agoMs: 400 });
  expect(run.next).toEqual({ timeoutMs: 1200, delayMs: 100 });
  while (run.next.repeat === undefined) run.check(passed);
  expect(run.next.timeoutMs).toBe(500);
});

test('on a saturated host only timeouts of five times the length count', () => {
  const run = new Run();
  run.check(passed);
  const seen = [1, 2, 3].map(() => run.check(silent, { isSaturated: true }));
  expect([seen, run.now]).toEqual([['slow', 'slow', 'failing'], 6000]);
});

test('failures between which the node could not see are no series', () => {
  const run = new Run();
  const blind = { kind: 'unasked', cause: 'no-route', text: 'blind' } as const;
  expect([passed, silent, blind, silent].map((it) => run.check(it)).at(-1)).toBe('passing');
});

test('an answer that the agent has read late does not make the server slow', () => {
  const run = new Run();
  run.check(passed, { agoMs: 400, busyMs: 390 });
  expect(run.next.repeat).toBeDefined();
});
