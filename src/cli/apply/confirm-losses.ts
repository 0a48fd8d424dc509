import type { ConfigAnswer } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import {
  bindingRules,
  protectionsIn,
  removedProtections,
  unreplicatedPaths,
} from '../../model/config-file/kept/protections.ts';
import { hasPartOf, identityOf, plainFile } from '../../model/config-file/kept-settings.ts';
import { survivalSettings } from '../../model/config-file/survival-settings.ts';
import { temporarySettings } from '../../model/config-file/temporary-settings.ts';
import { safeText } from '../../screen/safe-text.ts';
import { generatedText } from '../changes/change.ts';
import { confirm, isAtTerminal } from '../confirm.ts';
import { type ApplyPreview, lossLines, removesThings } from './apply-preview.ts';

/** A text that is to replace the configuration. */
export interface Replacement {
  readonly text: string;
  readonly config: ClusterConfig;
}

export interface Losses {
  readonly present: ClusterConfig;
  readonly preview: ApplyPreview;
  /** The protections and settings that end, one line each. */
  readonly undone: readonly string[];
  /** Worth a question to a person, but no reason to stop a script. */
  readonly doubts: readonly string[];
}

/** Asks before something is removed or undone; a script needs `--yes`. Without a question, `log` gets the losses. */
export async function confirmLosses(
  { present, preview, undone, doubts }: Losses,
  flags: { readonly yes: boolean; readonly 'dry-run': boolean },
  log: (line: string) => void,
): Promise<void> {
  const lines = [...lossLines(preview), ...undone];
  const isDoubtful = preview.stops.length > 0 || doubts.length > 0;
  const mustAsk = needsYes(present, preview, undone) || (isDoubtful && isAtTerminal());
  if (mustAsk && !flags.yes && !flags['dry-run'])
    await confirm(safeText([...lines, ...doubts].join('; ')), present.name, false);
  else for (const line of lines) log(safeText(line));
}

export function needsYes(
  present: ClusterConfig,
  preview: ApplyPreview,
  undone: readonly string[],
): boolean {
  const binding = bindingRules(present);
  return (
    undone.length > 0 ||
    removesThings(preview) ||
    preview.changes.removed.some(({ kind, name }) => kind === 'rule' && binding.includes(name))
  );
}

/** The protections that a file no longer has, whether a file or a command has set them. */
export async function lostProtections(
  { source, config }: ConfigAnswer,
  after: Replacement,
): Promise<readonly string[]> {
  const present = plainFile(source ?? (await generatedText(config)));
  const removed = removedProtections(present, config, plainFile(after.text));
  return [
    ...replicationLines(config, after.config),
    ...removed.filter(({ id }) => !isReplication(id)).map(({ text }) => endLine(text)),
  ];
}

/** An earlier text says nothing about what has happened since, so it also ends a standby, and gives protections their old values. */
export async function undoneByEarlier(
  { source, config }: ConfigAnswer,
  after: Replacement,
  wallMs: number,
): Promise<readonly string[]> {
  const present = plainFile(source ?? (await generatedText(config)));
  const file = plainFile(after.text);
  const staying = new Set(
    [...temporarySettings(file, wallMs), ...survivalSettings(file)].map(identityOf),
  );
  const ended = [...temporarySettings(present, wallMs), ...protectionsIn(present, config)].filter(
    (it) => hasPartOf(file, it) && !staying.has(identityOf(it)) && !isReplication(it.id),
  );
  return [...replicationLines(config, after.config), ...ended.map(({ text }) => endLine(text))];
}

/** It is judged by its directories, which may move from a resource to its group. */
function isReplication(id: string): boolean {
  return id.endsWith('.replicate.paths');
}

function replicationLines(before: ClusterConfig, after: ClusterConfig): readonly string[] {
  const paths = unreplicatedPaths(before, after);
  return paths.length === 0 ? [] : [`ends the replication of ${paths.join(', ')}`];
}

function endLine(setting: string): string {
  return `undoes the setting "${setting}"`;
}
