/** Version of this program, as in package.json. `npm run stamp` writes both, and a build raises it: build/version.ts. */
export const VERSION = '0.2.1642';

/**
 * The highest feature level that this program knows. It grows with a version that writes into the log what the version
 * before it cannot read; nothing of that is written before the cluster's level is raised (docs/dev/adr/0021).
 * Level 2: agents ask each other about their hosts. Level 3: they ask the leader how new their state must be.
 * Level 4: they report resources that run where they should not. Level 5: a resource whose owners may overlap starts
 * while a lost node may still run it. Level 6: the configuration may have a coordination service. Level 7: clients find
 * services (`services:`, and what programs register), the cluster runs tasks, and agents run commands for each other.
 * Level 8: they report copies that are not fit. Level 9: tasks may have `instances`. Level 10: the times in the state
 * follow the clock of the leader when that is set, and the state says what a node that is down may still run.
 * Level 11: the state knows shared witnesses, the settings that commands made, the servers of the coordination service and
 * what nodes did without a quorum; schedules are read as cron reads them; a cluster has at most 500 nodes.
 * Level 12: sites with tickets and mirrors, secrets, patches, warm standbys, farms for UDP and `on-fail: fence`; links take
 * turns, and up to 1000 nodes have contact only with the voters.
 * Level 13: see the table of formats in docs/operations.md.
 */
export const FEATURE_LEVEL = 13;

/** By this variable the heart reports its own feature level to its agent. */
export const heartLevelVariable = 'HOLDFAST_HEART_LEVEL';

/**
 * The feature level of a node. Its agent may be newer than its heart, if it has restarted alone after an installation.
 * Hearts up to level 10 do not name their level.
 */
export function nodeLevel(heartLevel: string | undefined): number {
  return Math.min(FEATURE_LEVEL, Number(heartLevel ?? 10));
}
