import { expect, test } from 'vitest';
import {
  nextOfInterval,
  parseSchedule,
} from '../../../../src/features/tasks/model/task-schedule.ts';

test.each([
  ['30 2 * * *', '30 2 * * *'],
  ['*/15 8-18 * * MON-FRI', '*/15 8-18 * * mon-fri'],
  ['0 0 1,15 * 7', '0 0 1,15 * 7'],
  ['0 0 29 2 *', '0 0 29 2 *'],
  ['@daily', '0 0 * * *'],
  ['@weekly', '0 0 * * 0'],
])('%s is a schedule', (text, pattern) => {
  expect(parseSchedule(text)).toEqual({ kind: 'calendar', pattern });
});

test('an interval counts from 1970, so that it has no drift', () => {
  expect(parseSchedule('15min')).toEqual({ kind: 'interval', everyMs: 900_000 });
  expect(nextOfInterval(900_000, 899_999)).toBe(900_000);
  expect(nextOfInterval(900_000, 900_000)).toBe(1_800_000);
});

test.each([
  ['30 2 * *', 'five fields'],
  ['61 2 * * *', "'61' is not a minute"],
  ['0 24 * * *', "'24' is not a hour"],
  ['0 0 0 * *', "'0' is not a day of the month"],
  ['0 0 * 13 *', "'13' is not a month"],
  ['0 0 * * 8', "'8' is not a weekday"],
  ['0 0 * * fri-mon', 'is empty'],
  ['5/10 * * * *', "write '5-59/10'"],
  ['*/0 * * * *', 'at least 1'],
  ['0 0 30 2 *', 'does not exist'],
  ['@reboot', 'is unknown'],
  ['1s', 'from 10s'],
  ['often', 'five fields'],
])('%s is refused, with the reason', (text, message) => {
  expect(parseSchedule(text)).toContain(message);
});
