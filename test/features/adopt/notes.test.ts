import { expect, it } from 'vitest';
import { joinedNotes, type Note, noNotes } from '../../../src/features/adopt/model/notes.ts';
import { nodeId } from '../../../src/model/ids.ts';

it('keeps the newest notes, and says that older ones are missing', () => {
  const notes = (length: number): readonly Note[] =>
    Array.from({ length }, (_, atMs) => ({ kind: 'began', node: nodeId('alpha'), atMs }));
  const full = joinedNotes(noNotes, { notes: notes(2000), isComplete: true });
  expect(full.isComplete).toBe(true);
  const more = joinedNotes(full, { notes: notes(1), isComplete: true });
  expect([more.notes.length, more.notes[0]?.atMs, more.isComplete]).toEqual([2000, 1, false]);
  expect(joinedNotes(more, noNotes).isComplete).toBe(false);
});
