import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { Setting } from '../../model/config-file/edits/edit-parts.ts';
import { publicCheck } from '../../model/health/public-check.ts';
import { commandFeatures } from '../feature-commands.ts';
import { UserError } from '../user-error.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from './change.ts';
import { parseParameters } from './create-resource.ts';

/** `KEY=VALUE…` for a part of the file; nothing behind the sign takes the key away. */
export async function parseSettings(
  words: readonly string[],
  example: string,
): Promise<readonly Setting[]> {
  const { readSetting } = await import('../../model/config-file/edits/edit-parts.ts');
  return Object.entries(parseParameters(words, example)).map(([key, word]) => {
    const setting = readSetting(key, word);
    if (typeof setting !== 'string') return setting;
    throw new UserError('bad-request', setting, example);
  });
}

/** `restarts is 5, with.port is back to its default`. */
export function settingsText(settings: readonly Setting[]): string {
  return settings
    .map(
      ({ key, value }) => `${key} is ${value === undefined ? 'back to its default' : shown(value)}`,
    )
    .join(', ');
}

function shown(value: unknown): string {
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** Finds a part of the file; throws if it does not exist. The text changes if the part had to be created. */
export type FindPart = (
  text: string,
  config: ClusterConfig,
) => { readonly text: string; readonly place: readonly string[] };

/** Changes keys of a part of the file: all or none. */
export async function setSettings(
  client: ControlClient,
  what: string,
  settings: readonly Setting[],
  find: FindPart,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const { changeSettings, leadsIntoList } = await import(
    '../../model/config-file/edits/edit-parts.ts'
  );
  const { checkedText } = await import('./checked-text.ts');
  const edit = (before: string, config: ClusterConfig): string => {
    const { text, place } = find(before, config);
    for (const { key, path } of settings) {
      if (!leadsIntoList(text, place, path)) continue;
      const whole = path[0] ?? key;
      const fix = `set the whole list with ${whole}='[…]'; see holdfast config show`;
      throw new UserError('bad-request', `${key}: ${whole} is a list`, fix);
    }
    const edited = changeSettings(text, place, settings);
    return edited === before
      ? before
      : checkedText(edited, `${place.at(-1) ?? 'the options'} cannot be changed`, config);
  };
  return changeConfig(client, `${what} ${settings.map(historyText).join(' ')}`, edit, options);
}

/** A `check` for a change: it passes new hazards, and new health checks that fail, to `warn` once. */
export function warningOfChange(
  client: ControlClient,
  warn: (lines: readonly string[]) => void,
): NonNullable<ChangeOptions['check']> {
  let hasWarned = false;
  return async (text, before) => {
    if (hasWarned) return;
    hasWarned = true;
    const { readConfig } = await import('../../model/config-file/read-config.ts');
    const { hazardLines } = await import('../../model/config-file/checks/config-hazards.ts');
    const { healthWarnings } = await import('../apply/health-warnings.ts');
    const read = readConfig(text);
    if (read.kind === 'invalid') return;
    const doubts = await Promise.all(
      commandFeatures.flatMap((feature) => feature.doubts?.(before, read.config, client) ?? []),
    );
    warn([
      ...doubts.flatMap(({ lines }) => lines),
      ...hazardLines(read.config, before),
      ...(await healthWarnings(client, before, read.config)),
    ]);
  };
}

/** Parameters of agents may be secrets, and so may the address of a chat and a check: the history names them only. */
function historyText({ key, path, value }: Setting): string {
  if (path[0] === 'with' || path[0] === 'webhook') return key;
  const isCheck = /^health(?:\.check)?$/.test(key) && value !== undefined;
  if (isCheck && publicCheck(shown(value)) !== shown(value)) return key;
  return `${key}=${value === undefined ? '' : shown(value)}`;
}
