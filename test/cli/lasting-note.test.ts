import { expect, test } from 'vitest';
import { LastingNote } from '../../src/cli/waiting/lasting-note.ts';

test('a reason to wait is printed once, when it has lasted for three seconds', () => {
  const note = new LastingNote();
  expect(note.next('no quorum', 0)).toBeUndefined();
  expect(note.next(undefined, 2000)).toBeUndefined();
  expect(note.next('no quorum', 2500)).toBeUndefined();
  expect(note.next('no quorum', 5400)).toBeUndefined();
  expect(note.next('no quorum', 5500)).toBe('no quorum');
  expect(note.next('no quorum', 60_000)).toBeUndefined();
  expect(note.next('no node', 61_000)).toBeUndefined();
  expect(note.next('no node', 64_000)).toBe('no node');
});
