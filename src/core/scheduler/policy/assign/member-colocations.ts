import type { Colocation } from '../constrain/constraints.ts';
import type { Resource } from '../read/cluster.ts';
import { primitivesIn, topOf } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { INFINITE } from '../scores.ts';
import type { Board } from './board.ts';

/**
 * For the first member of a group, which chooses the node for all: the mandatory colocations of the later members with
 * other resources. A running group does not move for a member that is not critical.
 */
export function laterColocations(board: Board, first: Resource): readonly Colocation[] {
  const group = first.parent;
  if (group?.kind !== 'group' || group.children[0] !== first) return [];
  const found: Colocation[] = [];
  for (const member of group.children.slice(1)) {
    const hasNoSay =
      (!member.settings.isCritical && first.runningOn.length > 0) ||
      board.nextRoleOf(member) === roles.stopped ||
      !board.mayRunAnywhere(board.rowOf(member));
    if (hasNoSay && member.meta.independent === true) continue;
    // The members after a stopped one do not run either.
    if (hasNoSay) break;
    for (const colocation of board.colocations.own(member, 'thisWith')) {
      if (Math.abs(colocation.score) < INFINITE) continue;
      if (!follows(board, colocation.primary, topOf(group), new Set())) found.push(colocation);
    }
  }
  return found;
}

/** Whether a resource is part of a unit, or can be placed only after it. */
function follows(board: Board, resource: Resource, unit: Resource, seen: Set<Resource>): boolean {
  const top = topOf(resource);
  if (top === unit) return true;
  if (seen.has(top)) return false;
  seen.add(top);
  return [top, ...primitivesIn(top)]
    .flatMap((part) => board.colocations.thisWith(part))
    .some(({ primary }) => follows(board, primary, unit, seen));
}
