import type { Wanted } from '../readiness/needs.ts';
import { splitWords } from '../text/words.ts';
import type { Texts } from './parameters.ts';

/** The need for the thing that a parameter names; none if the parameter is absent or empty. */
export function wanted(kind: Wanted['kind'], what: string | undefined): readonly Wanted[] {
  return what === undefined || what === '' ? [] : [{ kind, what }];
}

/** The program of a command; undefined if only a shell, or a `PATH` of its own, could find it. */
export function programOf({
  command = '',
  shell,
  directory = '/',
  environment = '',
}: Texts): string | undefined {
  const [program] = shell === 'yes' ? [] : (splitWords(command) ?? []);
  if (program === undefined || program.startsWith('/')) return program;
  if (program.includes('/'))
    return `${directory.replace(/\/$/, '')}/${program.replace(/^\.\//, '')}`;
  return /\bPATH=/.test(environment) ? undefined : program;
}
