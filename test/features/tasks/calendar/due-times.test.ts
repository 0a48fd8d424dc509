import { describe, expect, test } from 'vitest';
import { answerDue, nextDue } from '../../../../src/features/tasks/calendar/due-times.ts';
import { isTimeZone } from '../../../../src/host-answers/zone-problems.ts';
import { resourceId } from '../../../../src/model/ids.ts';
import { clockChanges, zones } from '../../../sim/tasks/clock-changes.ts';
import {
  daily,
  duesBetween,
  eachMinutes,
  type Pattern,
} from '../../../sim/tasks/second-calendar.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

function duesIn(schedule: string, zone: string, fromMs: number, toMs: number): readonly number[] {
  const found: number[] = [];
  for (let at = nextDue(schedule, zone, fromMs); at !== undefined && at <= toMs; ) {
    found.push(at);
    at = nextDue(schedule, zone, at);
  }
  return found;
}

/** Fixed times around the hours that are left out or come twice, and one that follows the clock. */
function patternsIn(zone: string): readonly Pattern[] {
  const fixed = [0, 1, 2, 3, 23].flatMap((hour) => [daily(hour, 0, zone), daily(hour, 30, zone)]);
  return [eachMinutes(15, zone), ...fixed];
}

test.each(zones)(
  'each change of the clocks in %s for ten years: as a second calendar has it',
  (zone) => {
    const changes = clockChanges.filter((change) => change.zone === zone);
    expect(changes.length).toBeGreaterThan(3);
    for (const { atMs } of changes) {
      const fromMs = atMs - 26 * HOUR_MS;
      const untilMs = atMs + 26 * HOUR_MS;
      for (const pattern of patternsIn(zone)) {
        const expected = duesBetween(pattern, fromMs, untilMs);
        expect(expected.length).toBeGreaterThanOrEqual(2);
        const title = `${pattern.schedule} around ${new Date(atMs).toISOString()}`;
        expect(duesIn(pattern.schedule, zone, fromMs, untilMs), title).toEqual(expected);
      }
    }
  },
);

describe("as with Debian's cron", () => {
  const december = (schedule: string): readonly number[] =>
    duesIn(schedule, 'UTC', Date.UTC(2026, 11), Date.UTC(2027, 0)).map((ms) =>
      new Date(ms).getUTCDate(),
    );

  test.each([
    ['0 3 */32,1-7 * 1', [7]],
    ['0 3 */100,1-7 * 1', [7]],
    ['0 3 */2 * 1', [7, 21]],
    ['0 3 1-7 * */7', [6]],
    ['0 3 1-31/10 * 1', [1, 7, 11, 14, 21, 28, 31]],
  ])('day and weekday must both match if one begins with a star: %s', (schedule, days) => {
    expect(december(schedule)).toEqual(days);
  });

  test('a day that comes once in decades is found', () => {
    expect(nextDue('0 0 29 2 */7', 'UTC', Date.UTC(2004, 2))).toBe(Date.UTC(2032, 1, 29));
  });

  test('only a leading star makes a schedule follow the clock when that is changed', () => {
    const night = (schedule: string, month: number, day: number): readonly string[] =>
      duesIn(
        schedule,
        'Europe/Berlin',
        Date.UTC(2027, month, day),
        Date.UTC(2027, month, day, 2),
      ).map((ms) => new Date(ms).toISOString().slice(11, 16));
    expect(night('30 0-22/2 * * *', 9, 31)).toEqual(['00:30']);
    expect(night('30 */2 * * *', 9, 31)).toEqual(['00:30', '01:30']);
    expect(night('30 0-22/2 * * *', 2, 28)).toEqual(['01:00']);
    expect(night('30 */2 * * *', 2, 28)).toEqual([]);
  });
});

describe('due times that were missed', () => {
  const question = { task: resourceId('backup'), schedule: '* * * * *', timeZone: 'UTC' };
  const nowMs = Date.UTC(2026, 11, 21, 12, 0, 30);

  test('are found from the latest backwards, however long the cluster was off', () => {
    const answer = answerDue({ ...question, afterMs: nowMs - 40 * DAY_MS, nowMs, pastMax: 1 });
    expect(answer.past).toEqual([nowMs - 30_000]);
    expect(answer.nextMs).toBe(nowMs + 30_000);
    const all = answerDue({ ...question, afterMs: nowMs - 40 * DAY_MS, nowMs, pastMax: 100 });
    expect(all.past).toHaveLength(100);
    expect(all.past.at(-1)).toBe(nowMs - 30_000);
  });

  test('are none if the next one is in the future', () => {
    const answer = answerDue({ ...question, afterMs: nowMs, nowMs, pastMax: 1 });
    expect(answer).toMatchObject({ past: [], nextMs: nowMs + 30_000 });
    const rare = { ...question, schedule: '0 0 29 2 *', afterMs: nowMs - 9 * 365 * DAY_MS };
    const leapDay = answerDue({ ...rare, nowMs, pastMax: 1 });
    expect(leapDay.past).toEqual([Date.UTC(2024, 1, 29)]);
    expect(leapDay.nextMs).toBe(Date.UTC(2028, 1, 29));
  });
});

test('a time zone is known, or is not', () => {
  expect(isTimeZone('Europe/Berlin')).toBe(true);
  expect(isTimeZone('Europe/Atlantis')).toBe(false);
});
