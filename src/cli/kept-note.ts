import type { StatusReport } from '../api/requests.ts';
import { BY_COMMAND_VARIABLE } from '../model/config-revision.ts';
import { KEPT_LEVEL } from '../model/levels.ts';
import type { KeptText } from './apply/keep-settings.ts';

/** The list is part of the address of the request, whose length is limited. */
const NOTE_MAX = 8000;

/** What `apply` writes into the history about the settings that are not from its file. */
export interface KeptNote {
  /** Without it the next `apply` finds out from the earlier revisions where each setting comes from. */
  readonly kept?: string;
  /** The history must get it even if the text does not change. */
  readonly isNews: boolean;
}

/** A file takes over the settings that it has, except with `--exact`: such a text is often the cluster's own. */
export function keptNote(
  { settings, mentioned, untouched }: KeptText,
  { facts }: StatusReport,
  isExact: boolean,
): KeptNote {
  const named = process.env[BY_COMMAND_VARIABLE]?.split(',') ?? [];
  const ids = [...settings, ...untouched, ...(isExact ? mentioned : [])].map(({ id }) => id);
  const kept = [...new Set([...ids, ...named])].join(',');
  if ((facts.level ?? 1) < KEPT_LEVEL || kept.length > NOTE_MAX) return { isNews: false };
  return { kept, isNews: named.length > 0 || (!isExact && mentioned.length > 0) };
}
