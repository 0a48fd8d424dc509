/* The rules on which no loss of a confirmed commit rests (docs/dev/model/replicas.md). `index` is that of the log entry. */

import { sortedTexts } from '../../../../base/order.ts';
import type { NodeId } from '../../../../model/ids.ts';
import { compareTips, extended, type Lineage, type Tip } from './lineage.ts';
import type { ReplicaSet } from './replica-set.ts';

/** Any so many members include one that has a given confirmed commit. */
export function sealsNeeded({ members }: ReplicaSet): number {
  return Math.max(1, members.length - 1);
}

/** D3: enough members are sealed at or before this tip of a sealed candidate. */
export function wins(set: ReplicaSet, candidate: NodeId, tip: Tip): boolean {
  if (set.election === undefined) return false;
  const seals = { ...set.election.seals, [candidate]: tip };
  const votes = set.members.flatMap((node) => seals[node] ?? []);
  return votes.filter((it) => compareTips(it, tip) <= 0).length >= sealsNeeded(set);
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
  const { primary, position: start, isForced } = grant;
  const members = isForced ? [primary.node] : set.members;
  return {
    ...set,
    lineage: extended(grant.lineage, { term: index, start, ...(isForced && { isForced }) }),
    primary,
    members,
    wanted: members,
    version: index,
    election: undefined,
    forced: undefined,
  };
}

/** D6: the members include each replica that may acknowledge a commit, unless only the primary counts. */
export function regrouped(set: ReplicaSet, wanted: readonly NodeId[], index: number): ReplicaSet {
  const both = sortedTexts(new Set([...set.members, ...wanted]));
  const members = wanted.length === 1 ? wanted : set.members.length === 1 ? set.members : both;
  return { ...set, members, wanted, version: index };
}

/** D7: only the wanted replicas acknowledge commits by now, and one of them has all earlier ones. */
export function settled(set: ReplicaSet, index: number): ReplicaSet {
  return { ...set, members: set.wanted, version: index };
}
