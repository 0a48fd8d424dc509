import { expect, test } from 'vitest';
import { Agenda } from '../../src/base/agenda.ts';
import { instant } from '../../src/base/instant.ts';

test('an item is due once, when it is marked or its last deadline has passed', () => {
  const agenda = new Agenda<string>();
  for (const item of ['kept', 'moved', 'cancelled']) agenda.schedule(item, instant(10));
  agenda.schedule('moved', instant(20));
  agenda.schedule('cancelled', undefined);
  agenda.mark(['marked']);
  const steps = [9, 10, 20].map((ms) => [...agenda.take(instant(ms)), agenda.deadline]);
  expect(steps).toEqual([
    ['marked', 10],
    ['kept', 20],
    ['moved', undefined],
  ]);
});
