/* D9: when the data of a copy may be replaced (docs/dev/model/replicas.md). */

import type { NodeId } from '../../../../model/ids.ts';
import type { Around } from '../../../copies/model/hosts.ts';
import { copyOn, servingNode } from './candidates.ts';
import type { RepairKind, ReplicaSet } from './replica-set.ts';

const repairs: readonly RepairKind[] = ['copy', 'rewind'];

export function turnOf({ turns }: ReplicaSet, node: NodeId): RepairKind | undefined {
  return repairs.find((it) => turns?.[it] === node);
}

/** The set in which this node has the turn for that repair, if it was free, and no other turn. */
export function withTurn(
  set: ReplicaSet,
  node: NodeId,
  repair: RepairKind | undefined,
): ReplicaSet {
  const others = Object.entries(set.turns ?? {}).filter(([, holder]) => holder !== node);
  const turns = { ...(repair && { [repair]: node }), ...Object.fromEntries(others) };
  const { turns: _, ...rest } = set;
  return Object.keys(turns).length === 0 ? rest : { ...rest, turns };
}

/** Whether the primary and one more member are current, without this node. */
export function hasTwoOthers(set: ReplicaSet, node: NodeId, around: Around): boolean {
  const primary = servingNode(set, around);
  const { state, lags = {}, lagging = [] } = set.copies[primary ?? ''] ?? {};
  const isCurrent = (it: NodeId): boolean =>
    set.copies[it]?.counts === true &&
    set.copies[it].state === 'streaming' &&
    copyOn(set, it, around) !== undefined &&
    Object.hasOwn(lags, it) &&
    !lagging.includes(it);
  return state === 'primary' && set.members.some((it) => it !== node && isCurrent(it));
}
