import { expect, test } from 'vitest';
import { WrongScreens } from './wrong-screens.ts';

const cases = [{ seed: 7, profile: 'night', says: 'timeline web', cause: 'a test' }] as const;

test('a known case covers one text of one seed and profile, and no later wrong screen', () => {
  const screens = new WrongScreens(7, 'night', cases);
  screens.note('alpha says in timeline web: nothing', 1);
  expect([screens.failure, screens.known, screens.endsRun]).toEqual([undefined, 1, false]);
  screens.note('alpha says in status', 2);
  screens.note('bravo says in status', 3);
  expect(screens.failure).toMatchObject({ rule: 'truth', atMs: 2 });
  for (const other of [new WrongScreens(8, 'night', cases), new WrongScreens(7, 'storm', cases)])
    expect(other.note('alpha says in timeline web: nothing', 1)).toBe(true);
});
