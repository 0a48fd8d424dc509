import { splitWords } from '../../../model/words.ts';

/** The words of a command, without redirections and with the values of the variables that are known. */
export type Words = readonly string[];

/** Commands with `|` between them. */
export type Pipeline = readonly Words[];

const quoted = /'[^']*'|"(?:[^"\\]|\\.)*"|\\./.source;
const comment = new RegExp(`(${quoted})|(?<=^|\\s)#[^\\n]*`, 'gs');
const redirection = /(?:\d|&)?(?:>>?|<)&?[ \t]*[^\s;&|()<>]+/.source;
const token = new RegExp(
  `${redirection}|&&|\\|\\||[\\n;&|()]|(?:${quoted}|[^\\s;&|()<>])+|\\S`,
  'gs',
);
const substitution = /\$\(([^()]*)\)|`([^`]*)`/g;

/** Words of the shell that may precede a command, or stand in its place. */
const keywords: ReadonlySet<string> = new Set('if then elif else fi { } local export'.split(' '));

/**
 * All commands that a shell script may run, without their conditions. That is enough to see what a script tests. The calls of
 * its own functions are left out, because their commands are listed where they are defined.
 * @param values `$1`, `$2` and so on
 */
export function pipelinesOf(script: string, values: Words = []): readonly Pipeline[] {
  const text = script
    .replaceAll(/\r|\\\r?\n/g, '')
    .replaceAll(comment, (_, kept: string = '') => kept)
    .replaceAll(/\$\(\([^()]*\)\)/g, '0');
  const definition = /^[ \t]*(?:function +(\w+)(?: *\(\))?|(\w+) *\(\))/gm;
  const functions = new Set([...text.matchAll(definition)].map(([, a, b]) => a ?? b));
  const lines = text
    .replaceAll(definition, '')
    .split('\n')
    .flatMap((line) => [
      ...[...line.matchAll(substitution)].map(([, a, b]) => a ?? b),
      line.replaceAll(substitution, '$?'),
    ]);
  const variables = new Map(values.map((value, i) => [String(i + 1), value]));
  return split(lines.join('\n'))
    .map((pipeline) => pipeline.map((words) => commandOf(words, variables)))
    .filter(([words = []]) => words.length > 0 && !functions.has(words[0]));
}

function split(text: string): readonly Pipeline[] {
  const pipelines: string[][][] = [[[]]];
  for (const [word] of text.matchAll(token)) {
    if (word === '|') pipelines.at(-1)?.push([]);
    else if (/^(?:&&|\|\||[\n;&()])$/.test(word)) pipelines.push([[]]);
    else {
      // A redirection to this file of bash opens a connection.
      const file = /^(?:\d|&)?[<>]+&?\s*(.+)/.exec(word)?.[1];
      if (file?.startsWith('/dev/tcp/')) pipelines.at(-1)?.splice(-1, 1, [file]);
      else if (file === undefined) pipelines.at(-1)?.at(-1)?.push(word);
    }
  }
  return pipelines;
}

/** Takes the assignments before a command into `variables`. */
function commandOf(written: Words, variables: Map<string, string>): Words {
  const words: string[] = [];
  for (const text of written) {
    const word = (splitWords(text)?.[0] ?? text).replaceAll(
      /\$\{(\w+)\}|\$(\w+)/g,
      (whole, a?: string, b?: string) => variables.get(a ?? b ?? '') ?? whole,
    );
    const [, name, value = ''] = words.length === 0 ? (/^(\w+)=(.*)$/s.exec(word) ?? []) : [];
    // The limit keeps values that contain each other from growing.
    if (name !== undefined) variables.set(name, value.length > 1000 ? '$?' : value);
    else if (words.length > 0 || !keywords.has(word)) words.push(word);
  }
  return words;
}
