/** Finds in the sources what `status`, `why` and `doctor` can propose. */
import { dirname, join } from 'node:path';
import { apt } from '../../src/model/package-manager/apt.ts';
import { dnf, zypper } from '../../src/model/package-manager/rpm.ts';
import { SourceCutter } from '../tidy/source-text.ts';
import {
  clausesIn,
  commandLinesIn,
  isCommandLine,
  nameOf,
  sourceOf,
  textsIn,
  VALUE,
} from './commands-in.ts';

/** The commands, and the parts of the agent that answer them with a remedy. */
const entries: readonly string[] = [
  ...['status', 'why', 'doctor'].map((name) => `src/cli/commands/${name}.ts`),
  'src/api/view/seen-explanation.ts',
  'src/runtime/readiness/find-lacks.ts',
];

/** Their commands are in messages of errors, which `hints.test.ts` checks, or in scripts. */
const withoutRemedies: readonly RegExp[] = [
  /^src\/(?:client|sections|host-answers|forecast|runtime\/(?:gate|identity|resources))\//,
  /^src\/api\/declared\//,
  /^src\/features\/(?:commands|sections)\.ts/,
  /^src\/cli\/(?:cluster-command|known-names|shared-witness)\.ts/,
  /^src\/model\/config-file\/read-config\.ts/,
  /^src\/model\/(?:package-manager\/|network\/address-list\.ts|security\/http-guard\.ts)/,
];

/** The entries with all that they import, however indirectly: a new file is searched without being named here. */
export function proposingFiles(): readonly string[] {
  const found = new Set(entries);
  const imports = /(?:^(?:import|export) (?!type )[^;]*?from |import\()'(\.[^']+\.ts)'/gm;
  for (const path of found) {
    for (const [, name = ''] of sourceOf(path).matchAll(imports)) {
      const other = join(dirname(path), name);
      if (!withoutRemedies.some((pattern) => pattern.test(other))) found.add(other);
    }
  }
  return [...found];
}

/** Sentences name these commands without their arguments. */
const mentions: readonly string[] = ['holdfast resource reinit'];

/** What the package managers add to the remedies. */
export const packageHints: readonly string[] = [apt, dnf, zypper]
  .flatMap((manager) => [manager.hint(VALUE), manager.updateHint(VALUE)])
  .flatMap(clausesIn)
  .map((words) => words.join(' '));

/** The command lines in a source text, with `VALUE` for their variable parts. */
export function proposalsIn(source: string): readonly string[] {
  // In next-step.ts these functions add the name of the program.
  const whole = source
    .replace(/\b((?:fix|look)\(['`])/g, '$1holdfast ')
    .replace(/`holdfast \$\{words\}`/g, "''");
  return textsIn(whole)
    .flatMap(commandLinesIn)
    .filter((words) => words[0] !== 'holdfast' || words[1] === VALUE || nameOf(words) !== undefined)
    .map((words) => words.join(' '));
}

/** Whether a typed command line is that proposal: the same command and flags, with any values. */
export function isInstanceOf(proposal: string, typed: readonly string[]): boolean {
  const value = '[^-\\s]\\S*(?: [^-\\s]\\S*)*';
  if (mentions.includes(proposal)) return typed.join(' ').startsWith(`${proposal} `);
  const pattern = proposal.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replaceAll(VALUE, value);
  return (
    nameOf(proposal.split(' ')) === nameOf(typed) &&
    new RegExp(`^${pattern}$`).test(typed.join(' '))
  );
}

const remedyName = '(?:next|fix|command)';

/**
 * The first words of the texts in the place of a remedy, unless a known program follows. Such a place is a field, a
 * constant or the last parameter of a function, with the name `next`, `fix` or `command`.
 */
export function openingWordsIn(source: string): readonly string[] {
  const { code, statements } = new SourceCutter(source.replaceAll("kind: 'fix'", '')).cut();
  const lastParameter = `(\\w+)(?: = )?\\((?:[^()]*,)?\\s*${remedyName}\\??: string,?\\s*\\)`;
  const own = [...code.matchAll(new RegExp(lastParameter, 'g'))].map(([, name]) => name);
  const places = `\\b${remedyName}(?::| =) ?|\\b(?:${['problem', 'say', ...own].join('|')})(\\()`;
  return [...code.matchAll(new RegExp(places, 'g'))].flatMap((match) => {
    const ends = listEnds(code, match.index + match[0].length);
    const parts = ends.slice(1).map((end, i) => statements.slice(ends[i], end));
    const expression = match[1] === undefined ? parts[0] : parts.findLast((it) => /\w/.test(it));
    return textsIn(withoutArguments(expression ?? '')).flatMap(openingWord);
  });
}

/** The beginning of a list of expressions, and the end of each. */
function listEnds(code: string, from: number): readonly number[] {
  const ends = [from];
  for (let at = from, depth = 0; at < code.length; at += 1) {
    const char = code[at] ?? '';
    if ('([{'.includes(char)) depth += 1;
    else if (')]}'.includes(char)) depth -= 1;
    if (depth < 0 || (depth === 0 && char === ';')) return [...ends, at];
    if (depth === 0 && char === ',') ends.push(at);
  }
  return ends;
}

/** Strings that are compared, or passed to a function, are not printed as they are. */
function withoutArguments(expression: string): string {
  return expression.replace(/(?:[=!]== |\w\()'[^']*'/g, '');
}

function openingWord(text: string): readonly string[] {
  const [words = []] = clausesIn(text.replace(/^(?:on [^:]+|there): /, ''));
  const [first = ''] = words;
  return isCommandLine(words) || !/^[a-z]/.test(first) ? [] : [first];
}
