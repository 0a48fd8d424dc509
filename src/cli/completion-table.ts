import { featureStatuses } from '../api/feature-status.ts';
import { type CommandSetting, commandSettings } from './command-settings.ts';
import { type CommandClass, commandTable, flagsOf } from './command-table.ts';
import { loadCommand } from './dispatch.ts';
import { helpTopics } from './help/help-topics.ts';

/** The candidates at a place of a command line: names of the cluster, files, or fixed words. */
export type Candidates =
  | 'nodes'
  | 'resources'
  | 'nodes and resources'
  | 'agents'
  | 'files'
  /** The names of a feature, by the plural of their argument: `tasks`. */
  | `${string}s`;

export interface CompletedFlag {
  /** The name with its dashes. */
  readonly name: string;
  /** `-f`, where there is one. */
  readonly short?: string;
  readonly description: string;
  /** Absent: it takes no value, or any text. */
  readonly values?: Candidates | readonly string[];
  /** The word after it is its value. */
  readonly takesWord: boolean;
}

export interface CompletedCommand {
  readonly summary: string;
  /** The candidates of each argument, in order; undefined: any text. */
  readonly arguments: readonly (Candidates | undefined)[];
  readonly flags: readonly CompletedFlag[];
  /** Settings that can follow the arguments, as `KEY=VALUE`. */
  readonly settings?: readonly CommandSetting[];
}

/** All that completion must know of the commands, so that it need not load them. Plain JSON. */
export interface CompletionTable {
  readonly commands: Readonly<Record<string, CompletedCommand>>;
  readonly topics: readonly string[];
}

/** The candidates, by the names that commands give their arguments and flags. */
const candidatesOf: Readonly<Record<string, Candidates>> = {
  node: 'nodes',
  resource: 'resources',
  agent: 'agents',
  file: 'files',
  group: 'resources',
  out: 'files',
  pacemaker: 'files',
  'pacemaker-batch': 'files',
  ...Object.fromEntries(
    featureStatuses.flatMap(({ names }) => (names ? [[names.argument, `${names.argument}s`]] : [])),
  ),
};

export async function completionTable(): Promise<CompletionTable> {
  const commands: Record<string, CompletedCommand> = {};
  for (const words of commandTable.keys()) {
    commands[words] = completedCommand(words, await loadCommand(words));
  }
  const topics = [...commandTable.keys(), ...helpTopics.keys(), 'exit-codes'];
  return { commands, topics };
}

function completedCommand(words: string, command: CommandClass): CompletedCommand {
  const flags = Object.entries(flagsOf(command)).map(([name, flag]): CompletedFlag => {
    const isOption = flag.type === 'option';
    const values = isOption ? (flag.options ?? candidatesOf[name]) : undefined;
    return {
      name: `--${name}`,
      description: flag.description ?? '',
      takesWord: isOption && !String(flag.helpValue ?? '').startsWith('[='),
      ...(flag.char === undefined ? {} : { short: `-${flag.char}` }),
      ...(values === undefined ? {} : { values }),
    };
  });
  const settings = commandSettings(words);
  const json = { name: '--json', description: 'print the result as JSON', takesWord: false };
  return {
    summary: command.summary ?? '',
    arguments: Object.keys(command.args ?? {}).map((name) =>
      words === 'status' ? 'nodes and resources' : candidatesOf[name],
    ),
    flags: command.enableJsonFlag ? [...flags, json] : flags,
    ...(settings.length === 0 ? {} : { settings }),
  };
}
