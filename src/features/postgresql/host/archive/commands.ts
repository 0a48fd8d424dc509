/* The shell commands of the administrator, as PostgreSQL would run them. */

import { quoted } from '../../../../model/text/shell-words.ts';

/** Replaces `%p` and `%f`. */
export function expanded(command: string, path: string, name: string): string {
  const values: Readonly<Record<string, string>> = { p: path, f: name, r: name, '%': '%' };
  return command.replaceAll(/%([pfr%])/g, (_, letter: string) => values[letter] ?? '');
}

/** The word of a command that begins with `test ! -f WORD &&`. It is the file in the archive. */
export function testedWord(command: string): string | undefined {
  const word = String.raw`((?:[^\s'";&|<>]|'[^']*'|"[^"]*")+)`;
  const pattern = String.raw`^\s*(?:test\s+!\s+-[ef]\s+${word}|\[\s+!\s+-[ef]\s+${word}\s+\])\s*&&`;
  const [, first, second] = new RegExp(pattern).exec(command) ?? [];
  return first ?? second;
}

/** Shell lines for the variables in Debian's file `environment`, whose syntax is that of postgresql.conf. */
export function exportsIn(text: string): string {
  const lines = text.matchAll(
    /^[ \t]*([A-Za-z_]\w*)[ \t=]+(?:'((?:[^'\\]|''|\\.)*)'|([^\s#']+))/gm,
  );
  return [...lines]
    .map(([, name, inQuotes, plain = '']) => {
      const value = inQuotes?.replaceAll(/'(')|\\(.)/g, '$1$2') ?? plain;
      return `export ${name}=${quoted(value)}\n`;
    })
    .join('');
}
