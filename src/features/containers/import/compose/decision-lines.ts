import { linesText, type Note } from '../../../../import/notes.ts';

/** The notes that need a decision, each with its resource and its line. */
export function decisionLines(notes: readonly Note[]): readonly string[] {
  return notes.filter(({ needsDecision }) => needsDecision).map(decisionText);
}

function decisionText(note: Note): string {
  const where = linesText(note);
  const words = [
    ...note.path.slice(1),
    ...(note.kind === 'left-out' ? ['left out'] : []),
    note.text,
  ];
  return `${words.join(': ')}${where === undefined ? '' : ` (${where})`}`;
}
