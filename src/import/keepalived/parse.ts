import { DEPTH_MAX } from '../limits.ts';
import { KeepalivedMistake, type Origin } from './mistake.ts';
import type { Line } from './read-lines.ts';
import { wordsOf } from './words.ts';

/** A setting with its values, or with the settings in its braces. */
export interface Statement {
  readonly name: string;
  readonly values: readonly string[];
  readonly at: Origin;
  /** Grows from each statement of a node to the next, also through included files. */
  readonly order: number;
  readonly block: readonly Statement[];
}

interface OpenStatement extends Statement {
  readonly values: string[];
  readonly block: OpenStatement[];
}

/** The settings of a file in their hierarchy. */
export function parse(lines: readonly Line[]): readonly Statement[] {
  const root: OpenStatement[] = [];
  const open: OpenStatement[] = [];
  const level = (): OpenStatement[] => open.at(-1)?.block ?? root;
  let order = 0;
  for (const { text, at } of lines) {
    let current: OpenStatement | undefined;
    for (const word of wordsOf(text)) {
      const brace = word.isQuoted ? undefined : word.text;
      if (brace === '{') {
        const owner = current ?? level().at(-1);
        if (owner === undefined) throw new KeepalivedMistake(at, "'{' belongs to no setting");
        if (open.push(owner) > DEPTH_MAX) {
          throw new KeepalivedMistake(at, `braces are nested more than ${DEPTH_MAX} levels deep`);
        }
        current = undefined;
      } else if (brace === '}') {
        if (open.pop() === undefined) throw new KeepalivedMistake(at, "'}' closes nothing");
        current = undefined;
      } else if (current === undefined) {
        order += 1;
        current = { name: word.text, values: [], at, order, block: [] };
        level().push(current);
      } else current.values.push(word.text);
    }
  }
  const unclosed = open.at(-1);
  if (unclosed !== undefined) {
    const { name, values, at } = unclosed;
    throw new KeepalivedMistake(at, `the '{' of '${[name, ...values].join(' ')}' is never closed`);
  }
  return root;
}
