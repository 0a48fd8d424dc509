import { Cron } from 'croner';
import { expect, test } from 'vitest';
import { nextDue } from '../../../../src/features/tasks/calendar/due-times.ts';
import { parseSchedule } from '../../../../src/features/tasks/model/task-schedule.ts';
import { fc, runs } from '../../../properties.ts';
import { clockChanges, zones } from '../../../sim/tasks/clock-changes.ts';

const DAY_MS = 86_400_000;

/** `*`, a step that croner accepts, a number, a range or a list. */
function field(min: number, max: number): fc.Arbitrary<string> {
  const number = fc.integer({ min, max });
  const range = fc.tuple(number, number).map(([one, other]) => {
    return `${Math.min(one, other)}-${Math.max(one, other)}`;
  });
  const step = fc.integer({ min: 1, max: Math.min(max, 20) }).map((by) => `*/${by}`);
  const list = fc.uniqueArray(number, { minLength: 2, maxLength: 4 }).map((all) => all.join(','));
  return fc.oneof(fc.constant('*'), number.map(String), range, step, list);
}

const schedule = fc
  .tuple(field(0, 59), field(0, 23), field(1, 31), field(1, 12), field(0, 7))
  .map((fields) => fields.join(' '))
  .filter((text) => typeof parseSchedule(text) !== 'string');

/** Any time, or one shortly before the clocks are changed. */
const moment = fc.oneof(
  fc.integer({ min: Date.UTC(2015, 0), max: Date.UTC(2035, 0) }),
  fc
    .tuple(fc.constantFrom(...clockChanges), fc.integer({ min: 0, max: DAY_MS }))
    .map(([change, before]) => change.atMs - before),
);

test('the next due times of any schedule are those of the package croner', () => {
  fc.assert(
    fc.property(schedule, fc.constantFrom(...zones), moment, (text, timezone, fromMs) => {
      const options = { mode: '5-part', paused: true, fixedTimeRule: 'no-wildcard' } as const;
      const [, , day = '', , weekday = ''] = text.split(' ');
      // croner has an option for what cron decides by the first character.
      const domAndDow = day.startsWith('*') || weekday.startsWith('*');
      const cron = new Cron(text, { ...options, timezone, domAndDow });
      let atMs: number | undefined = fromMs;
      for (let round = 0; round < 5 && atMs !== undefined; round += 1) {
        const expected: number | undefined = cron.nextRun(new Date(atMs))?.getTime();
        expect(nextDue(text, timezone, atMs)).toBe(expected);
        atMs = expected;
      }
    }),
    runs(300),
  );
});
