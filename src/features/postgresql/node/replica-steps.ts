/* How a copy becomes and stays a replica of the present primary. */

import type { NodeId } from '../../../model/ids.ts';
import { servingNode } from '../model/replicas/candidates.ts';
import { kinship, lastTerm } from '../model/replicas/lineage.ts';
import type { Look } from '../model/replicas/protocol.ts';
import { idle, type Move } from './move.ts';
import { repairMove, type Target } from './repair-move.ts';
import { lineageIn, type View } from './view.ts';

/** D9: each call of `copy` and `rewind` below follows from a cause that is known, and none from a time. */
export function replicaMove(view: View, look: Look, primary: NodeId): Move {
  const { set, self, own, order, isLeftAlone } = view;
  const target: Target = {
    source: { node: primary, key: lastTerm(set.lineage) },
    label: { set: set.origin?.id ?? '', lineage: set.lineage },
  };
  const isAsked = set.replaced?.includes(self) === true;
  const { state, isPreparing } = set.copies[primary] ?? {};
  const isReady = servingNode(set, view) !== undefined && state === 'primary' && !isPreparing;
  const mayRepair = isReady && !isLeftAlone && order === undefined && (own || isAsked);
  const follow: Move = { step: { kind: 'follow', ...target } };
  const copy = (meanwhile: Move): Move =>
    mayRepair ? repairMove(view, look, { kind: 'copy', ...target }, meanwhile.step) : meanwhile;
  const blocked = (obstacle: string): Move => ({ ...idle, obstacle });
  const lineage = lineageIn(view, look);

  if (look.data === 'unknown') return idle;
  if (isAsked && look.data !== 'none') return copy(idle);
  // Nothing is destroyed here, so several nodes can get their first copies at the same time.
  if (look.data === 'none' || (look.data === 'empty' && !lineage))
    return mayRepair ? { step: { kind: 'copy', ...target, old: 'clear' } } : idle;
  if (look.identity !== set.origin?.identity) return blocked('it has another database');
  if (look.strayedAt !== undefined) return blocked('it was promoted by hand');
  if (lineage === undefined && look.isOrigin) return blocked('it has been a primary of its own');
  if (look.server === 'stopped' || look.server === 'primary') return idle;
  if (lineage === undefined && look.isLost)
    return blocked('it cannot follow the primary from its position');
  if (lineage === undefined) return isLeftAlone ? idle : follow;
  if (lastTerm(lineage) === target.source.key) return look.isLost ? copy(follow) : follow;
  // A repair that a promotion has interrupted may need records that no server has.
  if (look.server === 'starting' && !look.isProven) return copy(idle);
  // D5: the position must be final before it is compared.
  if (!look.isSealed || look.position === undefined) return { step: { kind: 'seal' } };
  const kin = kinship(lineage, look.position, set.lineage);
  if (kin.kind !== 'diverged')
    return kin.kind === 'prefix' ? follow : blocked('it has missed too many promotions');
  if (kin.isPrecious) return blocked('it may have confirmed commits that the primary lacks');
  if (look.resistsRewind) return copy(idle);
  return mayRepair
    ? repairMove(view, look, { kind: 'rewind', ...target, fork: kin.fork }, idle.step)
    : idle;
}
