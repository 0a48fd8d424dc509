import { Config } from '@oclif/core/config';
import { nearestWord } from '../base/nearest-word.ts';
import { parseDuration } from '../model/text/duration.ts';
import { VERSION } from '../model/version.ts';
import { aliases, type CommandClass, commandTable, flagsOf } from './command-table.ts';
import { commandFeatures } from './feature-commands.ts';
import { WAIT_DEFAULT } from './flags.ts';
import { commandLine } from './invoker.ts';
import { UserError } from './user-error.ts';

export type CommandLine =
  | { readonly kind: 'command'; readonly words: string; readonly rest: readonly string[] }
  /** Help on a command, a noun or a topic; undefined: on the whole. */
  | { readonly kind: 'help'; readonly about: string }
  | { readonly kind: 'version' };

/** The flag of `holdfast help --all`, and the topic that it shows. */
export const ALL_COMMANDS = '--all';

const helpFlags: readonly string[] = ['--help', '-h'];

/** Finds the command of a command line. Throws a `UserError` with the nearest command. */
export function readCommandLine(argv: readonly string[]): CommandLine {
  if (argv[0] === '--version' || argv[0] === '-V' || argv[0] === 'version') {
    return { kind: 'version' };
  }
  const words = argv.filter((word) => !word.startsWith('-'));
  if (argv.length === 0 || argv[0] === 'help') {
    const about = words.slice(argv[0] === 'help' ? 1 : 0).join(' ');
    return {
      kind: 'help',
      about: about === '' && argv.includes(ALL_COMMANDS) ? ALL_COMMANDS : about,
    };
  }
  const flagsEnd = argv.includes('--') ? argv.indexOf('--') : argv.length;
  const wantsHelp = argv.slice(0, flagsEnd).some((word) => helpFlags.includes(word));
  for (const count of [2, 1]) {
    const name = argv.slice(0, count).join(' ');
    const real = aliases.get(name) ?? name;
    if (!commandTable.has(real)) continue;
    if (wantsHelp) return { kind: 'help', about: real };
    return { kind: 'command', words: real, rest: withWaitTimes(argv.slice(count)) };
  }
  const noun = argv[0] ?? '';
  if (wantsHelp && (words.length === 0 || verbsOf(noun).length > 0)) {
    return { kind: 'help', about: verbsOf(noun).length > 0 ? noun : '' };
  }
  throw unknownCommand(argv);
}

/** `--wait` alone waits for the usual time. */
function withWaitTimes(rest: readonly string[]): readonly string[] {
  const end = rest.includes('--') ? rest.indexOf('--') : rest.length;
  return rest.map((word, i) => (word === '--wait' && i < end ? `--wait=${WAIT_DEFAULT}` : word));
}

/** The verbs of a noun, such as `standby` of `node`. */
export function verbsOf(noun: string): readonly string[] {
  return [...commandTable.keys()]
    .filter((words) => words.startsWith(`${noun} `))
    .map((words) => words.slice(noun.length + 1));
}

function unknownCommand(argv: readonly string[]): UserError {
  const [noun = '', verb] = argv;
  if (noun.startsWith('-')) {
    const first = argv.findIndex((word) => !word.startsWith('-'));
    const line = first < 0 ? ['help'] : [...argv.slice(first), ...argv.slice(0, first)];
    const message = `the command must come before its flags, not after ${noun}`;
    return new UserError('bad-request', message, `holdfast ${line.join(' ')}`);
  }
  if (verb === 'create' && commandFeatures.some((it) => it.noun === noun && it.isWrittenInFile)) {
    const message = `a ${noun} is created in the configuration, under \`${noun}s:\``;
    return new UserError('bad-request', message, 'holdfast config edit');
  }
  const verbs = verbsOf(noun);
  if (verbs.length > 0) {
    const hint = `holdfast ${noun} ${nearestWord(verb ?? '', verbs) ?? verbs.join('|')}`;
    if (verb === undefined || verb.startsWith('-')) {
      return new UserError('bad-request', `holdfast ${noun}: a verb is missing`, hint);
    }
    return new UserError('bad-request', `holdfast ${noun} has no verb '${verb}'`, hint);
  }
  return new UserError('bad-request', `there is no command '${noun}'`, hintFor(noun, verb));
}

function hintFor(noun: string, verb: string | undefined): string {
  // A verb alone lists the commands that have it, after a command that it may be the beginning of.
  const names = [...commandTable.keys()];
  const ofVerb = names.filter((name) => name.endsWith(` ${noun}`));
  if (ofVerb.length > 0) {
    const begun = names.filter((name) => !name.includes(' ') && name.startsWith(noun));
    return [...begun, ...ofVerb].map((name) => `holdfast ${name}`).join(', ');
  }
  const whole = verb === undefined ? noun : `${noun} ${verb}`;
  const words = [...commandTable.keys(), ...aliases.keys()];
  const nouns = words.map((name) => name.split(' ')[0] ?? name);
  const near = nearestWord(whole, words) ?? nearestWord(noun, nouns);
  return `holdfast ${near === undefined ? 'help' : (aliases.get(near) ?? near)}`;
}

export async function dispatch(argv: readonly string[]): Promise<void> {
  const line = readCommandLine(argv);
  switch (line.kind) {
    case 'version':
      process.stdout.write(`holdfast ${VERSION}\n`);
      return;
    case 'help': {
      const { showHelp } = await import('./help/help.ts');
      await showHelp(line.about);
      return;
    }
    case 'command':
      await runCommand(line.words, line.rest).catch((error: unknown) => {
        throw separateWaitTime(argv, error) ?? error;
      });
  }
}

/** In `--wait 2s` the time counts as an argument, because a node may have that name. This explains the refusal of it. */
function separateWaitTime(argv: readonly string[], error: unknown): UserError | undefined {
  const at = argv.indexOf('--wait');
  const word = argv[at + 1] ?? '';
  const time = /^\d+$/.test(word) ? `${word}s` : word;
  const isRefusal = error instanceof UserError && ['bad-request', 'not-found'].includes(error.code);
  if (at < 0 || parseDuration(time) === undefined || !isRefusal) return undefined;
  if (!error.message.split(/[\s',]+/).includes(word)) return undefined;
  const hint = `holdfast ${commandLine(argv.toSpliced(at, 2, `--wait=${time}`))}`;
  return new UserError('bad-request', "--wait takes its time after '='", hint, error);
}

export async function loadCommand(words: string): Promise<CommandClass> {
  const load = commandTable.get(words);
  if (load === undefined) throw new Error(`no command ${words}`);
  const command = (await load()).default as CommandClass;
  // The framework sees only arguments that the class itself has, not inherited ones.
  return Object.assign(command, { id: words.replaceAll(' ', ':'), args: command.args });
}

async function runCommand(words: string, rest: readonly string[]): Promise<void> {
  const Command = await loadCommand(words);
  const command = new Command(withoutNeedlessYes(rest, Command), new OwnConfig());
  await command.perform();
}

/** A script may give `--yes` to every command, also to one that never asks. It never replaces a name that must be typed. */
function withoutNeedlessYes(rest: readonly string[], command: CommandClass): string[] {
  const flags = flagsOf(command);
  if ('yes' in flags || 'typed' in flags) return [...rest];
  const end = rest.includes('--') ? rest.indexOf('--') : rest.length;
  const isValue = (at: number): boolean => flags[rest[at - 1]?.slice(2) ?? '']?.type === 'option';
  const isNeedless = (word: string, at: number): boolean =>
    ['--yes', '-y'].includes(word) && at < end && !isValue(at);
  return rest.filter((word, at) => !isNeedless(word, at));
}

/**
 * The program as the framework sees it. To load its own configuration it looks at the machine (Linux distribution,
 * shell, home), which takes longer than many a command and is not needed here.
 */
class OwnConfig extends Config {
  override readonly name = 'holdfast';
  override readonly bin = 'holdfast';
  override readonly version = VERSION;
  override readonly topicSeparator = ' ';

  constructor() {
    // It wants a place; nothing is read from it.
    super({ root: import.meta.dirname });
  }

  /** The program has no hooks. */
  override async runHook(): Promise<{ readonly successes: []; readonly failures: [] }> {
    return { successes: [], failures: [] };
  }
}
