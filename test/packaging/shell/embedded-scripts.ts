/** Finds the shell scripts in the strings of the sources, so that a new one is checked without being named anywhere. */
import { stripTypeScriptTypes } from 'node:module';
import { parseAst } from 'vitest/node';

export interface Script {
  /** The file, and for a string its line. */
  readonly place: string;
  readonly text: string;
}

/** Stands for a part that is known only at run time. */
const PLACEHOLDER = `\${PART}`;
const shellMarks =
  /"\$[\w@*({]|> ?\/dev\/null|\bset -[efu]|#!\/bin\/(?:ba)?sh|; (?:then|do)\s[\s\S]*\b(?:fi|done)\b|\|\| (?:exit|true)|=\$\(/;
const perlMarks = /\bmy [$(%@]|\bscalar\(/;

/** The fields of ESTree that matter here. */
interface SyntaxNode {
  readonly type?: string;
  readonly start: number;
  readonly name?: string;
  readonly value?: unknown;
  readonly id?: SyntaxNode;
  readonly init?: SyntaxNode;
  readonly callee?: { readonly object?: { readonly elements?: readonly SyntaxNode[] } };
  readonly arguments?: readonly SyntaxNode[];
  readonly quasi?: SyntaxNode;
  readonly quasis?: readonly {
    readonly value: { readonly raw: string; readonly cooked: string };
  }[];
  readonly expressions?: readonly SyntaxNode[];
}

export function embeddedScripts(path: string, source: string): readonly Script[] {
  if (!shellMarks.test(source)) return [];
  const code = stripTypeScriptTypes(source);
  const nodes = [...nodesIn(parseAst(code))];
  const declared = nodes.filter(({ type }) => type === 'VariableDeclarator');
  const constants = Map.groupBy(declared, ({ id }) => id?.name);
  const raw = new Set(nodes.map(({ quasi }) => quasi));
  /** These are checked as a part of another string. */
  const inserted = new Set<SyntaxNode>();
  const insert = (expression: SyntaxNode): string => {
    const [only, other] = (expression.name && constants.get(expression.name)) || [];
    const node = (other === undefined && (only?.init?.quasi ?? only?.init)) || expression;
    const text = textOf(node);
    if (text === undefined || perlMarks.test(text)) return PLACEHOLDER;
    inserted.add(node);
    return text;
  };
  const textOf = (node: SyntaxNode): string | undefined => {
    if (node.type === 'Literal') return String(node.value);
    if (isJoined(node)) return node.callee?.object?.elements?.map(insert).join('\n');
    const values = node.expressions?.map(insert) ?? [];
    const form = raw.has(node) ? 'raw' : 'cooked';
    return node.quasis?.map(({ value }, i) => `${value[form]}${values[i] ?? ''}`).join('');
  };
  return nodes
    .filter((node) => typeof node.value === 'string' || node.quasis !== undefined || isJoined(node))
    .map((node) => ({ node, text: textOf(node) ?? '' }))
    .filter(({ node, text }) => !inserted.has(node) && isShell(text))
    .map(({ node, text }) => ({
      place: `${path}:${code.slice(0, node.start).split('\n').length}`,
      text,
    }));
}

function isShell(text: string): boolean {
  const isOther = perlMarks.test(text) || /^Exec\w+=/.test(text);
  return !isOther && shellMarks.test(text.replaceAll(PLACEHOLDER, ''));
}

/** A list of lines, or of commands, with `join`. */
function isJoined(node: SyntaxNode): boolean {
  const separator = node.arguments?.[0]?.value;
  return separator === '\n' || separator === '; ';
}

function* nodesIn(tree: unknown): Generator<SyntaxNode> {
  if (typeof tree !== 'object' || tree === null) return;
  if ('type' in tree) yield tree as SyntaxNode;
  for (const child of Object.values(tree)) yield* nodesIn(child);
}
