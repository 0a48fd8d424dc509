import { expect, test } from 'vitest';
import { MissedPrimary } from '../../../src/features/fit/host/missed-primary.ts';

test('a replica that lost its connection together with the other site has missed nothing', () => {
  const missed = new MissedPrimary();
  missed.checked(false, true, 0);
  missed.checked(false, true, 10_000);
  expect(missed.checked(false, false, 3_600_000)).toBe(false);
});

test('a replica that was not connected while the other site worked has missed data until it connects', () => {
  const missed = new MissedPrimary();
  missed.checked(false, true, 0);
  missed.checked(false, true, 30_000);
  expect(missed.checked(false, false, 40_000)).toBe(true);
  expect(missed.checked(true, true, 50_000)).toBe(false);
});
