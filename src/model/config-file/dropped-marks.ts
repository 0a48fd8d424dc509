import { LineCounter, visit } from 'yaml';
import { parseChecked } from './parse-checked.ts';

export interface DroppedMark {
  readonly offset: number;
  readonly line: number;
  readonly message: string;
  readonly hint: string;
}

/** Finds each `!` that YAML takes for a tag: it reads `check: ! cat FILE` as `cat FILE`. */
export function droppedMarks(text: string): readonly DroppedMark[] {
  const lineCounter = new LineCounter();
  const found: DroppedMark[] = [];
  visit(parseChecked(text, lineCounter), {
    Scalar: (_, { tag, range }) => {
      if (tag !== '!') return;
      const offset = range?.[0] ?? 0;
      const { line } = lineCounter.linePos(offset);
      const message = 'YAML drops the `!` before this';
      found.push({ offset, line, message, hint: 'write both in quotes' });
    },
  });
  return found;
}
