/**
 * The first version with the present feature level, as in package.json. A build in a clone replaces it by the version of
 * its commit (build/version.ts).
 */
export const VERSION = '0.2.3126';

/**
 * The highest feature level that this program knows. It grows with a version that writes into the log what the version
 * before it cannot read; nothing of that is written before the cluster's level is raised (docs/dev/adr/0021).
 * "Formats" in docs/reference/upgrade-notes.md says what each level has added.
 */
export const FEATURE_LEVEL = 30;

/** By this variable the heart reports its own feature level to its agent. */
export const heartLevelVariable = 'HOLDFAST_HEART_LEVEL';

/**
 * The feature level of a node. Its agent may be newer than its heart, if it has restarted alone after an installation.
 * Hearts up to level 10 do not name their level.
 */
export function nodeLevel(heartLevel: string | undefined): number {
  return Math.min(FEATURE_LEVEL, Number(heartLevel ?? 10));
}
