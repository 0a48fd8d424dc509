import type { MemberStatus } from '../status.ts';

/** The highest feature level that every node can read in a configuration. A shared witness never reads one. */
export function knownLevelOf(members: readonly MemberStatus[]): number | undefined {
  const levels = members.filter((it) => it.isSharedWitness !== true).map((it) => it.level ?? 1);
  return levels.length === 0 ? undefined : Math.min(...levels);
}
