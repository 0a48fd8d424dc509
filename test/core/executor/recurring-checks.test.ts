import { expect, test } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { RecurringChecks } from '../../../src/core/executor/recurring-checks.ts';

const monitor = { intervalMs: 10_000, timeoutMs: 20_000, depth: 0 };

test('what a check complains of that was made out of turn ends with the next one that is content', () => {
  const checks = new RecurringChecks();
  checks.follow([monitor], true, undefined, instant(0));
  checks.doubt(true, instant(1000));
  const extra = checks.due(instant(1000));
  if (extra === undefined) throw new Error('no check is due');
  checks.begun(extra, instant(1000));
  expect(checks.complain(extra, 'arping fails')).toBe('arping fails');
  const next = checks.due(instant(11_000));
  if (next === undefined) throw new Error('no check is due');
  expect(checks.complain(next, undefined)).toBeUndefined();
});

test('the monitors of instances that start together are spread, and none is late', () => {
  const firsts = Array.from({ length: 110 }, (_, place) => {
    const checks = new RecurringChecks(place);
    checks.follow([monitor], true, undefined, instant(1234));
    const first = checks.deadline();
    expect(first - 1234).toBeLessThanOrEqual(monitor.intervalMs);
    checks.begun(monitor, instant(first + 3));
    expect(checks.deadline()).toBe(first + monitor.intervalMs);
    return first;
  });
  const together = [...Map.groupBy(firsts, (at) => at).values()].map(({ length }) => length);
  expect(Math.max(...together)).toBe(10);
});
