import type { Note } from '../../import/notes.ts';
import { safeText } from '../../screen/safe-text.ts';

/** The lines that are shown of each file. */
const linesShown = 12;

/** A summary of the changes and omissions of an import. The comments in the text have the details. */
export function noteLines(notes: readonly Note[]): readonly string[] {
  const of = (kind: Note['kind']): readonly Note[] => notes.filter((note) => note.kind === kind);
  const lines = [...placesOf('adapted', of('adapted')), ...placesOf('left out', of('left-out'))];
  return lines.map((line) => safeText(line));
}

/** `adapted: 3 (lines 4, 9, 12); see the comments`; with several files `(alpha.conf: 4, 9; bravo.conf: 4)`. */
function placesOf(word: string, notes: readonly Note[]): readonly string[] {
  if (notes.length === 0) return [];
  const byFile = Map.groupBy(notes, ({ file }) => file);
  const places = [...byFile].flatMap(([file, some]) => {
    const all = some.flatMap(({ line, also = [] }) => (line === undefined ? [] : [line, ...also]));
    const lines = [...new Set(all)].toSorted((a, b) => a - b);
    if (lines.length === 0) return [];
    const start = file === undefined ? (lines.length === 1 ? 'line' : 'lines') : `${file}:`;
    const more = lines.length > linesShown ? ', …' : '';
    return [`${start} ${lines.slice(0, linesShown).join(', ')}${more}`];
  });
  const where = places.length === 0 ? '' : ` (${places.join('; ')})`;
  return [`${word}: ${notes.length}${where}; see the comments`];
}
