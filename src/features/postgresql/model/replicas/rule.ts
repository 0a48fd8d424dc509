/* The rules on which no loss of a confirmed commit rests (docs/dev/model/replicas.md). `index` is that of the log entry. */

import { sortedTexts } from '../../../../base/order.ts';
import type { NodeId } from '../../../../model/ids.ts';
import { compareTips, extended, type Lineage, type Tip, tipOf } from './lineage.ts';
import type { ReplicaSet } from './replica-set.ts';

/** Whether each confirmed commit is on one of these members. The last primary has them all. */
export function areEnough({ members, primary }: ReplicaSet, voters: readonly NodeId[]): boolean {
  return (
    voters.length >= Math.max(1, members.length - 1) || voters.some((it) => it === primary?.node)
  );
}

/** D3: enough members are sealed at or before this tip of a sealed candidate. */
export function wins(set: ReplicaSet, candidate: NodeId, tip: Tip): boolean {
  if (set.election === undefined) return false;
  const seals = { ...set.election.seals, [candidate]: tip };
  const voters = set.members.filter((node) => seals[node] && compareTips(seals[node], tip) <= 0);
  return areEnough(set, voters);
}

export interface Grant {
  readonly primary: NonNullable<ReplicaSet['primary']>;
  readonly lineage: Lineage;
  readonly position: number;
  /** The candidate has not won. */
  readonly isForced: boolean;
}

/** D4: the members stay, so the first commit of the new term waits for one of them. */
export function granted(set: ReplicaSet, grant: Grant, index: number): ReplicaSet {
  const { primary, position: start } = grant;
  const members = grant.isForced ? [primary.node] : set.members;
  // A forced term without records leaves the lineage, but other copies still have the commits that it has cut off.
  const kept = tipOf(grant.lineage, start).term;
  const isForced = grant.isForced || set.lineage.some((it) => it.isForced && it.term > kept);
  const replaced = set.replaced?.filter((it) => it !== primary.node);
  return {
    ...set,
    lineage: extended(grant.lineage, { term: index, start, ...(isForced && { isForced }) }),
    primary,
    members,
    wanted: members,
    version: index,
    election: undefined,
    forced: undefined,
    replaced: replaced?.length ? replaced : undefined,
  };
}

/** D6: the members include each replica that may acknowledge a commit, unless only the primary counts. */
export function regrouped(set: ReplicaSet, wanted: readonly NodeId[], index: number): ReplicaSet {
  const both = sortedTexts(new Set([...set.members, ...wanted]));
  const members = wanted.length === 1 ? wanted : set.members.length === 1 ? set.members : both;
  return { ...set, members, wanted, version: index };
}

/** D10: the primary may have commits that no other member has, so the replicas must settle again. */
export function lapsed(set: ReplicaSet, primary: NodeId, index: number): ReplicaSet {
  return { ...set, members: [primary], version: index };
}

/** D7: only the wanted replicas acknowledge commits by now, and one of them has all earlier ones. */
export function settled(set: ReplicaSet, index: number): ReplicaSet {
  return { ...set, members: set.wanted, version: index };
}
