/** One state of the configuration, and who brought it about. */
export interface ConfigRevision {
  /** The version that `If-Match` names. */
  readonly version: number;
  /** Leader's wall clock. */
  readonly atMs: number;
  readonly by: string;
  /** The command, in a line. */
  readonly what: string;
  /**
   * Set if a file was applied to get this revision, or was equal to it: the ids of the settings that stayed although the
   * file did not have them. Since feature level 11 (`KEPT_LEVEL`).
   */
  readonly kept?: readonly string[];
  /** The ends of rules and of the maintenance that follow a step of the clock, because `--for` has set them. Since feature level 13. */
  readonly timedEndsMs?: readonly number[] | undefined;
}

/** Environment variable for `apply`: ids of settings in its text that are from a command line, with commas. */
export const BY_COMMAND_VARIABLE = 'HOLDFAST_BY_COMMAND';

export const REVISIONS_KEPT = 100;

/** Maximum total length of their texts, newest first. The text before the present one is always kept. */
export const REVISION_TEXTS_MAX = 1_000_000;

/** What `apply` writes into the history before the name of the file. */
export const APPLIED = 'applied ';

/** The same for `config rollback`, before the number of the revision. */
export const ROLLBACK = 'config rollback ';

/** The earlier revision that this one has restored as a whole, if any. */
export function restoredBy({ what }: Pick<ConfigRevision, 'what'>): number | undefined {
  const rest = what.startsWith(ROLLBACK) ? what.slice(ROLLBACK.length) : '';
  return /^\d+$/.test(rest) ? Number(rest) : undefined;
}

/** Whether a whole file became the configuration then, and not a change that a command made to it. */
export function isFromFile({ what }: Pick<ConfigRevision, 'what'>): boolean {
  return what.startsWith(APPLIED) || what === FIRST_REVISION || what === UNNAMED_CHANGE;
}

/** The history's word for the configuration with which a cluster begins. */
export const FIRST_REVISION = 'cluster init';

/** The same for a text that a client of the API sent without saying why. */
export const UNNAMED_CHANGE = 'configuration replaced';
