/** The settings by which a user decides about data. Every screen takes them from here. */

import type { Remedy } from '../quorum/survival.ts';

/** Data about which the user has to decide. */
export interface UndecidedData {
  /** The group, clone or single resource. */
  readonly unit: string;
  /** `stays`: it has no failover. `moves`: it starts without its data on another node. */
  readonly kind: 'stays' | 'moves';
  /** The directories and volumes of all its members; empty if none is known. */
  readonly names: readonly string[];
  /** The resource that could get `replicate`, with all the directories for it. */
  readonly replicable?: { readonly owner: string; readonly paths: readonly string[] } | undefined;
}

export interface DataChoice extends Remedy {
  /** The two arguments of the command. */
  readonly resource: string;
  readonly word: string;
  /** The same as a line of the configuration file. */
  readonly setting: string;
}

/** The first choice is the one that a screen shows if it has room for only one. */
export function dataAdvice({ unit, kind, replicable }: UndecidedData): readonly DataChoice[] {
  const setting = (text: string, resource: string, word: string, line: string): DataChoice => ({
    text,
    resource,
    word,
    setting: line,
    command: `holdfast resource set ${resource} ${word}`,
  });
  const choice = (text: string, value: string): DataChoice =>
    setting(text, unit, `data=${value}`, `data: ${value}`);
  const { owner = unit, paths } = replicable ?? {};
  const replicating =
    paths &&
    setting(
      'to make the data follow it',
      owner,
      `replicate=${paths.join(',')}`,
      `replicate: [${paths.join(', ')}]`,
    );
  return [
    ...(replicating ? [replicating] : []),
    choice(kind === 'stays' ? 'to accept that' : 'to keep it on the node of its data', 'local'),
    choice('if its data is on shared or replicated storage', 'shared'),
    choice('if it may start empty', 'disposable'),
  ];
}

/** `if it may start empty: holdfast resource set …; …` */
export function commandsText(remedies: readonly Remedy[]): string {
  return remedies.map(({ text, command }) => `${text}: ${command}`).join('; ');
}

/** The choices in one sentence for the author of a file. */
export function settingsText(data: Omit<UndecidedData, 'unit'>): string {
  const parts = dataAdvice({ ...data, unit: '' }).map(
    ({ text, setting }) => `\`${setting}\` ${text}`,
  );
  return `write ${parts.slice(0, -1).join(', ')}, or ${parts.at(-1)}`;
}
