import { NotCib } from '../not-cib.ts';

/** One word of a statement, without its quotes. */
export interface Word {
  readonly text: string;
  readonly line: number;
}

/** One command of crmsh, with the comments before it. */
export interface Statement {
  readonly words: readonly Word[];
  /** The statement as it is written, without the backslashes. */
  readonly text: string;
  readonly comments: readonly string[];
  readonly line: number;
}

/** The remedy for a script that cannot be read. */
export const showHint = 'import the output of `crm configure show`';

/** The prompt before a command that was copied from a terminal. */
const prompt = /^crm\([^)]*\)(?:configure)?#\s*/;
const call = /^(?:sudo\s+)?crm\s+(?:-\S+\s+)*configure\s+/;
/** The beginning of a here document in which the shell replaces variables, with the word that ends it. */
const hereDocument = /^[^#"']{0,200}<<-?\s*([A-Za-z_]\w*)/;
/** `$id=` and `$role=` are words of crmsh. */
const substitution = /(?<!\\)(?:\$(?!(?:id|id-ref|role)=)(?:\w+|\{\w+\}?|\()|`)/;

/** The statements of a text: a line each, or several with a backslash at their ends. */
export function statementsOf(text: string): readonly Statement[] {
  const statements: Statement[] = [];
  let comments: string[] = [];
  let parts: Word[] = [];
  let documentEnd: string | undefined;
  let isCall = false;
  for (const [i, whole] of text.split(/\r?\n/).entries()) {
    const isFirst = parts.length === 0;
    const line = isFirst ? whole.trim().replace(prompt, '').replace(call, '') : whole.trim();
    if (isFirst && line.startsWith('#')) {
      comments.push(line.replace(/^#+\s*/, ''));
      continue;
    }
    if (isFirst) isCall = call.test(whole.trim());
    if (line === documentEnd) documentEnd = undefined;
    if (documentEnd !== undefined) refuseSubstitution(line, i + 1);
    else if (isCall) refuseSubstitution(line.replaceAll(/("[^"]*")|'[^']*'/g, '$1'), i + 1);
    documentEnd ??= hereDocument.exec(line)?.[1];
    const isContinued = line.endsWith('\\');
    const part = { text: isContinued ? line.slice(0, -1).trim() : line, line: i + 1 };
    if (part.text !== '' || isContinued) parts.push(part);
    if (isContinued || parts.length === 0) continue;
    statements.push(statementFrom(parts, comments));
    [parts, comments] = [[], []];
  }
  if (parts.length > 0)
    throw new NotCib('it is cut off: its last line ends with a backslash', true);
  return statements;
}

/** A text with bare statements is not followed as a script, so the values of its variables are unknown. */
function refuseSubstitution(text: string, line: number): void {
  const [found] = substitution.exec(text) ?? [];
  if (found === undefined) return;
  const fix = `write the value into the script, or ${showHint}`;
  throw new NotCib(`line ${line}: the value of ${found.slice(0, 60)} is not known; ${fix}`, true);
}

function statementFrom(parts: readonly Word[], comments: readonly string[]): Statement {
  const text = parts.map((part) => part.text).join('\n');
  const line = parts[0]?.line ?? 1;
  // XML has its own quotes.
  const words = /^xml\s/i.test(text)
    ? [{ text: 'xml', line }]
    : parts.flatMap((part) => wordsOf(part.text, part.line));
  return { words, text, comments, line };
}

/** Words as a shell splits them: with quotes, and with backslashes outside of single ones. */
function wordsOf(text: string, line: number): readonly Word[] {
  // Around one word they do no harm, and are taken away later.
  const quotes = /=([\u201c\u201d\u201e])[^\s\u201c\u201d]*(?:\s|$)/.exec(text);
  if (quotes !== null) {
    const words = `typographic quotes (${quotes[1]}) where crmsh has straight ones (")`;
    throw new NotCib(`line ${line}: ${words}`, true);
  }
  const words: Word[] = [];
  const pattern = /\s*((?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s"'\\])+)/y;
  let end = 0;
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    words.push({ text: unquoted(match[1] ?? ''), line });
    end = pattern.lastIndex;
  }
  if (text.slice(end).trim() !== '') throw new NotCib(`line ${line}: a quote has no end`, true);
  return words;
}

function unquoted(text: string): string {
  return text.replaceAll(
    /"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)/g,
    (_whole, double?: string, single?: string, escaped?: string) =>
      double?.replaceAll(/\\(["\\$`])/g, '$1') ?? single ?? escaped ?? '',
  );
}
