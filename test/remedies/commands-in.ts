import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { aliases, commandTable } from '../../src/cli/command-table.ts';
import { SourceCutter } from '../tidy/source-text.ts';

export const root: string = join(import.meta.dirname, '../..');

/** Stands for what a text gets from a variable. */
export const VALUE = '§';

/** Programs of a host. A remedy with another one fails in `table.test.ts`. */
const programs: ReadonlySet<string> = new Set([
  ...['systemctl', 'timedatectl', 'hostnamectl', 'journalctl', 'systemd-machine-id-setup'],
  ...['apt', 'apt-get', 'dnf', 'zypper', 'nft', 'ip', 'ss', 'sysctl', 'podman', 'drbdadm'],
  ...['df', 'du', 'ps', 'rm', 'mkdir', 'chmod', 'birdc'],
]);

/** The source files in a folder of `src`. */
export function sourcesIn(folder: string): readonly string[] {
  return readdirSync(join(root, 'src', folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => join('src', folder, name));
}

export function sourceOf(path: string): string {
  return readFileSync(join(root, path), 'utf8');
}

/** The strings of a source text. */
export function textsIn(source: string): readonly string[] {
  let { statements } = new SourceCutter(source).cut();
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

/** The parts of a text that may be commands. One begins the text, a clause or a quotation. */
export function clausesIn(text: string): readonly (readonly string[])[] {
  return text
    .replaceAll(/\\[`n]/g, '"')
    .split(/: |[;,] (?:then |or |and )?| ?\|\| | ?&& | or (?=holdfast)|\((?=holdfast)|"|\. /)
    .map((clause) => clause.trim().split(/ +/));
}

export function isCommandLine([program = '', next]: readonly string[]): boolean {
  if (program !== 'holdfast' && !programs.has(program)) return false;
  if (/^(?:is|has|runs)$/.test(next ?? '')) return false;
  return next !== undefined || program.startsWith('systemd-');
}

/** The command lines in a text, each as its words. */
export function commandLinesIn(text: string): readonly (readonly string[])[] {
  return clausesIn(text).filter(isCommandLine);
}

/** The command of holdfast in a line, such as `node online`. Undefined: it has none, or is a sentence about holdfast. */
export function nameOf([program, ...words]: readonly string[]): string | undefined {
  if (program !== 'holdfast') return undefined;
  return [words.slice(0, 2).join(' '), words[0] ?? ''].find(
    (it) => commandTable.has(it) || aliases.has(it) || it === 'help',
  );
}
