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

export interface Parsed {
  readonly statements: readonly Statement[];
  /** Wrong braces about which keepalived only warns, so that the file may be in service. */
  readonly warnings: readonly { readonly at: Origin; readonly text: string }[];
}

/** The blocks that belong into other blocks, by the name of the outer one. */
const innerBlocks: ReadonlyMap<string, RegExp> = new Map([
  ['global_defs', /^notification_email$/],
  ['vrrp_instance', /^(?:authentication|unicast_peer|track_\w+|virtual_(?!server)\w+)$/],
  ['vrrp_sync_group', /^(?:group|track_\w+)$/],
  ['virtual_server', /^real_server$/],
  ['real_server', /_(?:CHECK|GET)$/],
  ['HTTP_GET', /^url$/],
  ['SSL_GET', /^url$/],
  ['SMTP_CHECK', /^host$/],
]);

/** The settings of a file in their hierarchy. */
export function parse(lines: readonly Line[]): Parsed {
  const warnings: Parsed['warnings'][number][] = [];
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
        if (open.pop() === undefined) warnings.push({ at, text: extraBrace });
        current = undefined;
      } else if (current === undefined) {
        order += 1;
        current = { name: word.text, values: [], at, order, block: [] };
        level().push(current);
      } else current.values.push(word.text);
    }
  }
  const [unclosed] = open;
  if (unclosed !== undefined) {
    refuseMisplaced(unclosed);
    const text = `the '{' of '${titleOf(unclosed)}' is never closed: as with keepalived, the block ends with the file`;
    warnings.push({ at: unclosed.at, text });
  }
  return { statements: root, warnings };
}

const extraBrace =
  "'}' closes nothing, and keepalived ignores it too. Check that no block before it ends too early";

/**
 * If a '}' is missing before another block, keepalived skips the first line of that block and takes its settings for those of the
 * open one. That is never what the file means.
 */
function refuseMisplaced(outer: Statement): void {
  for (const inner of outer.block.filter(({ block }) => block.length > 0)) {
    if (innerBlocks.get(outer.name)?.test(inner.name) !== true) {
      const problem = `the '{' of '${titleOf(outer)}' is never closed: add a '}' before '${titleOf(inner)}' in line ${inner.at.line}`;
      throw new KeepalivedMistake(outer.at, problem);
    }
    refuseMisplaced(inner);
  }
}

function titleOf({ name, values }: Statement): string {
  return [name, ...values].join(' ');
}
