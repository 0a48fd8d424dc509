import type { CommandClass } from './command-table.ts';

/** Loads the file of a command, whose default export is its class. */
export type LoadCommand = () => Promise<{ readonly default: unknown }>;

/** A file with several commands of one noun, by their verbs. */
export interface NounFile {
  readonly commands: Readonly<Record<string, CommandClass>>;
}

/** The commands of a noun that are in one file, by their words. `verbs` are separated by spaces. */
export function loadVerbs(
  noun: string,
  verbs: string,
  load: () => Promise<NounFile>,
): Readonly<Record<string, LoadCommand>> {
  return Object.fromEntries(
    verbs.split(' ').map((verb) => [`${noun} ${verb}`, loadVerb(verb, load)]),
  );
}

export function loadVerb(verb: string, load: () => Promise<NounFile>): LoadCommand {
  return async () => ({ default: (await load()).commands[verb] });
}
