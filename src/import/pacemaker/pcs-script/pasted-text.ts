import { mistakeAt } from './script-mistake.ts';

/** The prompt before a command. A bare `#` begins a comment, and `[ ` a test. */
const prompt = /^[ \t]*(?:\[[^\]\s][^\]\n]*\] ?[#$]|[\w.-]+[@:][^\s#$]* ?[#$]|\$)(?=[ \xa0])/gm;
/** `> ` in a continued line, and after it nothing that looks like a file. */
const unclear = /\\\n> +(?![ /$"]|[\w./-]+\.(?:log|txt|out|xml)\b)/;

/** A script without what a copy from a terminal or a web page adds to it. Lines keep their numbers. */
export function withoutPrompts(script: string): string {
  const text = script.replaceAll(/\r\n?/g, '\n').replaceAll(/\\[ \t]+$/gm, '\\');
  const bare = text.replaceAll(prompt, '');
  if (bare !== text) return bare.replaceAll(/^>(?=\s|$)/gm, '');
  const at = text.search(unclear);
  if (at < 0) return text;
  const line = text.slice(0, at).split('\n').length + 1;
  throw mistakeAt(line, '`>` may be a prompt or a redirection; remove it, or indent it');
}
