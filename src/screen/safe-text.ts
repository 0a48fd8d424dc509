import { filledLines, wordsToWrap } from '../base/wrap-words.ts';

/** Width for pipes and files: text for programs is neither cut nor wrapped. */
export const UNLIMITED_WIDTH = 1_000_000;

/** Text of strangers on one line: control characters and direction marks are never printed raw. */
export function safeText(text: string): string {
  return text.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, '\u{fffd}');
}

/** JSON without characters that a terminal interprets: those that JSON itself does not escape are escaped. */
export function safeJson(value: unknown, indent?: number): string {
  const text = JSON.stringify(value, undefined, indent);
  return text.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, (sign) =>
    sign === '\n' ? sign : [...Array(sign.length).keys()].map((i) => escaped(sign, i)).join(''),
  );
}

function escaped(sign: string, i: number): string {
  return `\\u${sign.charCodeAt(i).toString(16).padStart(4, '0')}`;
}

/** The text in at most `width` columns; what is cut off shows as `…`. */
export function cut(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, Math.max(0, width - 1))}…`;
}

/** Breaks a sentence into lines of at most `width` columns, at spaces where there are any. */
export function wrap(text: string, width: number): readonly string[] {
  const words = wordsToWrap(text).flatMap((word) => (word.length > width ? word.split(' ') : word));
  return filledLines(words, width).flatMap((long) => pieces(long, width));
}

/** Breaks a remedy between its clauses only: a command stays in one line, however long, so that it can be pasted. */
export function wrapRemedy(text: string, width: number): readonly string[] {
  return filledLines(text.split(/(?<=[:;,]) /), width);
}

function pieces(text: string, width: number): readonly string[] {
  const parts: string[] = [];
  for (let at = 0; at < text.length || at === 0; at += width)
    parts.push(text.slice(at, at + width));
  return parts;
}
