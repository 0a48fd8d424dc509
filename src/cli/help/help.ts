import { exitCodeTable } from '../../api/exit-codes.ts';
import { nearestWord } from '../../base/nearest-word.ts';
import { wrap } from '../../screen/safe-text.ts';
import { commandSettings } from '../command-settings.ts';
import { type CommandClass, commandTable, flagsOf } from '../command-table.ts';
import { ALL_COMMANDS, loadCommand, verbsOf } from '../dispatch.ts';
import { screenWidth } from '../invoker.ts';
import { UserError } from '../user-error.ts';
import { commandGroups, usualCommands } from './help-groups.ts';
import { helpTopics } from './help-topics.ts';
import {
  helpWords,
  meaningLines,
  plainMeaning,
  wordKey,
  wordSections,
  wordsTopic,
} from './help-words.ts';

/** Prints help on everything, a noun, a command, a topic or a word. */
export async function showHelp(about: string): Promise<void> {
  process.stdout.write(`${(await helpText(about, screenWidth())).join('\n')}\n`);
}

export async function helpText(about: string, width: number): Promise<readonly string[]> {
  if (about === '') return overview(width);
  if (about === ALL_COMMANDS) return everything(width);
  if (about === 'words') return wordLines(width);
  const meaning = meaningLines(about).flatMap((line) => wrap(line, width));
  if (commandTable.has(about)) {
    const others = verbsOf(about).map((verb) => `${about} ${verb}`);
    return paragraphs(
      commandHelp(about, await loadCommand(about), width),
      others.length === 0 ? [] : ['also:', ...(await summaries(others, width))],
      // The command `node maintenance` is not the problem `node-maintenance`.
      about.includes(' ') ? [] : meaning,
    );
  }
  if (verbsOf(about).length > 0) return paragraphs(meaning, await nounHelp(about, width));
  const key = wordKey(about);
  if (key === 'exit-codes') return exitCodeLines();
  const topic = (helpTopics.get(key) ?? []).flatMap((line) => wrap(line, width));
  if (meaning.length + topic.length > 0) return paragraphs(meaning, topic);
  const commands = [...commandTable.keys()].flatMap((name) => [name, firstWord(name)]);
  const near = nearestWord(about, [...commands, ...helpTopics.keys(), ...helpWords, 'exit-codes']);
  const hint = near === undefined ? 'holdfast help' : `holdfast help ${near}`;
  throw new UserError('bad-request', `there is no help on '${about}'`, hint);
}

function paragraphs(...parts: readonly (readonly string[])[]): readonly string[] {
  return parts.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines])).slice(1);
}

/** Fits a screen of 80 × 24: who types the bare command wants to know where to begin. */
async function overview(width: number): Promise<readonly string[]> {
  return [
    ...head,
    '',
    ...(await summaries(usualCommands, width)),
    '',
    'All commands: holdfast help --all. One command or term: holdfast help WORD.',
  ];
}

const head: readonly string[] = [
  'holdfast keeps resources, such as services and IP addresses, highly available.',
  'usage: holdfast COMMAND [NAME] [--json] [--wait[=60s]] [--dry-run]',
];

async function everything(width: number): Promise<readonly string[]> {
  const lines: string[] = [...head];
  for (const [subject, words] of commandGroups) {
    const names = [...commandTable.keys()].filter((name) => words.includes(firstWord(name)));
    if (names.length > 0) lines.push('', `${subject}:`, ...(await summaries(names, width)));
  }
  const topics = [...helpTopics.keys(), 'exit-codes'].join(', ');
  return [...lines, '', ...wrap(`holdfast help COMMAND explains one; topics: ${topics}`, width)];
}

function firstWord(name: string): string {
  return name.split(' ')[0] ?? name;
}

function wordLines(width: number): readonly string[] {
  return [
    ...wordSections.flatMap(([subject, words]) => [
      `${subject}:`,
      ...entries(
        words.map((it) => [it.word, plainMeaning(it)]),
        width,
      ),
      '',
    ]),
    ...wrap(wordsTopic.at(-1) ?? '', width),
  ];
}

async function nounHelp(noun: string, width: number): Promise<readonly string[]> {
  const names = verbsOf(noun).map((verb) => `${noun} ${verb}`);
  return [`usage: holdfast ${noun} VERB`, '', ...(await summaries(names, width))];
}

async function summaries(names: readonly string[], width: number): Promise<readonly string[]> {
  const column = Math.max(...names.map((name) => name.length)) + 4;
  const lines: string[] = [];
  for (const name of names) {
    const { summary = '' } = await loadCommand(name);
    const [first = '', ...rest] = wrap(summary, width - column);
    lines.push(`  ${name.padEnd(column - 2)}${first}`);
    lines.push(...rest.map((line) => ' '.repeat(column) + line));
  }
  return lines;
}

export interface CommandDescription {
  readonly summary: string;
  readonly description: string | undefined;
  /** The usage, without the name of the program. */
  readonly usage: string;
  readonly arguments: readonly (readonly [string, string])[];
  readonly flags: readonly (readonly [string, string])[];
  /** The examples, without the name of the program. */
  readonly examples: readonly string[];
}

export function describeCommand(name: string, command: CommandClass): CommandDescription {
  const args = Object.entries(command.args ?? {});
  const flags = flagEntries(command);
  const places = args.map(([arg, { required }]) => {
    const word = arg.toUpperCase();
    return required ? word : `[${word}]`;
  });
  return {
    summary: command.summary ?? '',
    description: command.description,
    usage:
      typeof command.usage === 'string'
        ? command.usage
        : [
            name,
            ...requiredFlags(command),
            ...places,
            ...(flags.length > 0 ? ['[flags]'] : []),
          ].join(' '),
    arguments: args.map(([arg, { description }]) => [arg.toUpperCase(), description ?? '']),
    flags,
    examples: command.examples.map(String),
  };
}

/** `-f FILE` of what cannot be done without a file. */
function requiredFlags(command: CommandClass): readonly string[] {
  return Object.entries(flagsOf(command)).flatMap(([name, flag]) => {
    if (flag.type !== 'option' || flag.required !== true) return [];
    const value = typeof flag.helpValue === 'string' ? flag.helpValue : name.toUpperCase();
    return [`${flag.char === undefined ? `--${name}` : `-${flag.char}`} ${value}`];
  });
}

function commandHelp(name: string, command: CommandClass, width: number): readonly string[] {
  const about = describeCommand(name, command);
  const settings = commandSettings(name);
  return [
    ...wrap(about.summary, width),
    ...(about.description === undefined ? [] : wrap(about.description, width)),
    '',
    `usage: holdfast ${about.usage}`,
    ...entries(about.arguments, width),
    ...(about.flags.length === 0 ? [] : ['', 'flags:']),
    ...entries(about.flags, width),
    ...(settings.length === 0 ? [] : ['', 'settings:']),
    ...entries(
      settings.map(({ key, meaning }) => [key, meaning]),
      width,
    ),
    ...(about.examples.length === 0 ? [] : ['', 'examples:']),
    ...about.examples.map((example) => `  holdfast ${example}`),
  ];
}

function flagEntries(command: CommandClass): readonly (readonly [string, string])[] {
  const own = Object.entries(flagsOf(command)).map(([name, flag]): readonly [string, string] => {
    const char = flag.char === undefined ? '' : `-${flag.char}, `;
    const value = flag.type === 'option' ? valueText(flag.helpValue) : '';
    const choices = flag.type === 'option' && flag.options ? ` (${flag.options.join(', ')})` : '';
    return [`${char}--${name}${value}`, `${flag.description ?? ''}${choices}`];
  });
  const json: readonly [string, string] = ['--json', 'print the result as JSON'];
  return command.enableJsonFlag ? [...own, json] : own;
}

function valueText(helpValue: unknown): string {
  if (typeof helpValue !== 'string') return ' VALUE';
  return helpValue.startsWith('[=') ? helpValue : ` ${helpValue}`;
}

function entries(rows: readonly (readonly [string, string])[], width: number): readonly string[] {
  const column = Math.min(34, Math.max(0, ...rows.map(([name]) => name.length)) + 4);
  return rows.flatMap(([name, text]) => {
    const [first = '', ...rest] = wrap(text, Math.max(20, width - column));
    const head =
      name.length + 3 <= column
        ? [`  ${name.padEnd(column - 2)}${first}`]
        : [`  ${name}`, ' '.repeat(column) + first];
    return [...head, ...rest.map((line) => ' '.repeat(column) + line)];
  });
}

function exitCodeLines(): readonly string[] {
  return exitCodeTable.map(([code, meaning]) => `${String(code).padStart(4)}  ${meaning}`);
}
