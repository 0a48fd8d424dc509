import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { aliases, commandTable } from '../../src/cli/command-table.ts';
import { SourceCutter } from '../tidy/source-text.ts';

export const root: string = join(import.meta.dirname, '../..');

/** Stands for what a text gets from a variable. */
export const VALUE = '§';

/** Programs of a host, and whether their second word says what they do. */
const programs: Readonly<Record<string, boolean>> = {
  ...{ systemctl: true, timedatectl: true, hostnamectl: true, nft: true, ip: true },
  ...{ apt: true, 'apt-get': true, journalctl: false, 'systemd-machine-id-setup': false },
  ...{ df: false, du: false, ps: false, ss: false, dmesg: false, iostat: false, sysctl: false },
};

/** The source files in a folder of `src`. */
export function sourcesIn(folder: string): readonly string[] {
  return readdirSync(join(root, 'src', folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => join('src', folder, name));
}

/** The strings of a source file. */
export function textsOf(path: string): readonly string[] {
  let { statements } = new SourceCutter(readFileSync(join(root, path), 'utf8')).cut();
  const inner: string[] = [];
  while (/\$\{[^{}]*\}/.test(statements)) {
    statements = statements.replace(/\$\{([^{}]*)\}/g, (_, code: string) => {
      inner.push(code);
      return VALUE;
    });
  }
  return [statements, ...inner].flatMap((code) =>
    [...code.matchAll(/'((?:[^'\\\n]|\\.)*)'|`((?:[^`\\]|\\.)*)`/g)].map(
      ([, a, b]) => a ?? b ?? '',
    ),
  );
}

/** The command lines in a text, each as its words. One begins the text, a clause or a quotation. */
export function commandLinesIn(text: string): readonly (readonly string[])[] {
  return text
    .replaceAll(/\\[`n]/g, '"')
    .split(/: |[;,] (?:then |or |and )?|\|\| |&& | or (?=holdfast)|\((?=holdfast)|"|\. /)
    .map((clause) => clause.trim().split(/ +/))
    .filter(([program = '', next]) => {
      if (program === 'holdfast') return next !== undefined;
      return Object.hasOwn(programs, program) && (next !== undefined || program.includes('-'));
    });
}

/** What a command line does, without its arguments: `holdfast node online`, `df`. Undefined: it is a sentence. */
export function nameOf([program = '', ...words]: readonly string[]): string | undefined {
  if (program !== 'holdfast') {
    return programs[program] === true ? `${program} ${words[0]}` : program;
  }
  const name = [words.slice(0, 2).join(' '), words[0] ?? ''].find(
    (it) => commandTable.has(it) || aliases.has(it) || it === 'help',
  );
  return name === undefined ? undefined : `holdfast ${name}`;
}

export function commandsIn(text: string): readonly string[] {
  return commandLinesIn(text).flatMap((words) => nameOf(words) ?? []);
}
