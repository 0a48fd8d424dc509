import {
  type ConfigRevision,
  isFromFile,
  REVISION_TEXTS_MAX,
  REVISIONS_KEPT,
} from '../../model/config-revision.ts';
import { KEPT_LEVEL } from '../../model/levels.ts';
import type { State } from './state.ts';

/** A revision with the text that people wrote; undefined if there was none, or if it is too old to be kept. */
export interface KeptRevision extends ConfigRevision {
  readonly text: string | undefined;
}

/** Keeps the new configuration, and as many of the older ones as there is room for. */
export function keepRevision(state: State, atMs: number, by: string, what: string): void {
  const { configVersion: version, configSource: text } = state;
  const all: readonly KeptRevision[] = [...state.revisions, { version, atMs, by, what, text }];
  // `apply` needs the last file to distinguish its settings from those of commands.
  const lastFile =
    state.level < KEPT_LEVEL
      ? undefined
      : all.findLast((revision) => revision.kept !== undefined || isFromFile(revision));
  let room = REVISION_TEXTS_MAX;
  state.revisions = all
    .toReversed()
    .filter((revision, age) => age < REVISIONS_KEPT || revision === lastFile)
    .map((revision, age): KeptRevision => {
      room -= revision.text?.length ?? 0;
      const isNeeded = age < 2 || revision === lastFile;
      return room >= 0 || isNeeded ? revision : { ...revision, text: undefined };
    })
    .toReversed();
}

/** The present revision is what a file has made of the configuration, together with the settings in `kept`. */
export function noteKept(state: State, kept: readonly string[] | undefined): void {
  const present = state.revisions.at(-1);
  if (kept === undefined || present === undefined) return;
  state.revisions = state.revisions.with(-1, { ...present, kept });
}
