/* Which node archives an overdue file, and which files no node can archive. */

import type { NodeId } from '../../../../model/ids.ts';
import { type Around, hostsOf, isJoined } from '../../../copies/model/hosts.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import { type Archive, overdue } from './archive.ts';
import { common, type Ranges, union, without } from './ranges.ts';

/** The nodes that may have a copy, and those of them that are members now. */
export interface Hosts {
  readonly all: readonly NodeId[];
  readonly present: readonly NodeId[];
}

export function archiveHosts(around: Around): Hosts {
  const all = hostsOf(around);
  return { all, present: all.filter((node) => isJoined(node, around)) };
}

/** Each file goes to the first present node that has it, with the primary first. A node that has failed with it makes way for the next. */
export function shareOf(
  { holdings }: Archive,
  { primary }: Pick<ReplicaSet, 'primary'>,
  { present }: Hosts,
  node: NodeId,
): Ranges {
  const isPrimary = (it: NodeId): number => Number(it === primary?.node);
  const order = present.toSorted((a, b) => isPrimary(b) - isPrimary(a));
  const held = (it: NodeId): Ranges => holdings[it]?.files ?? [];
  const untried = (it: NodeId): Ranges => without(held(it), holdings[it]?.refused ?? []);
  if (!order.includes(node)) return [];
  const before = order.slice(0, order.indexOf(node));
  return union(
    without(untried(node), union(...before.map(untried))),
    without(held(node), union(...before.map(held), ...order.map(untried))),
  );
}

export interface Hole {
  /** No present node is known to have these files. */
  readonly files: Ranges;
  /** These nodes may have some of them: they are away, or have not reported. */
  readonly nodes: readonly NodeId[];
}

export function holeOf(
  archive: Archive,
  { lineage }: Pick<ReplicaSet, 'lineage'>,
  { all, present }: Hosts,
): Hole {
  const { holdings } = archive;
  const held = union(...present.map((node) => holdings[node]?.files ?? []));
  const files = without(overdue(archive, lineage), held);
  return {
    files,
    nodes: all.filter((node) => common(holdings[node]?.files ?? files, files).length > 0),
  };
}
