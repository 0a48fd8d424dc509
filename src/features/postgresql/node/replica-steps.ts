/* How a copy becomes and stays a replica of the present primary. */

import type { NodeId } from '../../../model/ids.ts';
import { servingNode } from '../model/replicas/candidates.ts';
import { kinship, lastTerm } from '../model/replicas/lineage.ts';
import type { Look, Step } from '../model/replicas/protocol.ts';
import { lineageIn, type View } from './view.ts';

/** A text says why only a person may replace the data. */
export function replicaStep(view: View, look: Look, primary: NodeId): Step | string {
  const { set, self, own, order, isLeftAlone } = view;
  const target = {
    source: { node: primary, key: lastTerm(set.lineage) },
    label: { set: set.origin?.id ?? '', lineage: set.lineage },
  };
  const isAsked = set.replaced?.includes(self) === true;
  const isReady = servingNode(set, view) !== undefined && set.copies[primary]?.state === 'primary';
  const repair = (step: Step): Step =>
    isReady && !isLeftAlone && order === undefined && (own || isAsked) ? step : { kind: 'look' };
  const copy = repair({ kind: 'copy', ...target, keeps: isAsked });
  const follow: Step = { kind: 'follow', ...target };
  const lineage = lineageIn(view, look);
  const isSameDatabase = look.identity === set.origin?.identity;

  if (look.data === 'unknown') return { kind: 'look' };
  if (isAsked || look.data === 'none' || (look.data === 'empty' && !lineage)) return copy;
  if (!isSameDatabase) return 'it has another database';
  if (look.strayedAt !== undefined) return 'it was promoted by hand';
  if (lineage === undefined && look.isOrigin) return 'it has been a primary of its own';
  if (look.server === 'stopped' || look.server === 'primary') return { kind: 'look' };
  if (lineage === undefined)
    return look.isLost
      ? 'it cannot follow the primary from its position'
      : isLeftAlone
        ? { kind: 'look' }
        : follow;
  if (lastTerm(lineage) === target.source.key)
    return look.isLost && copy.kind === 'copy' ? copy : follow;
  // A repair that a promotion has interrupted may need records that no server has.
  if (look.server === 'starting' && !look.isProven) return copy;
  // D5: the position must be final before it is compared.
  if (!look.isSealed || look.position === undefined) return { kind: 'seal' };
  const kin = kinship(lineage, look.position, set.lineage);
  if (kin.kind !== 'diverged')
    return kin.kind === 'prefix' ? follow : 'it has missed too many promotions';
  if (kin.isPrecious) return 'it may have confirmed commits that the primary lacks';
  return repair({ kind: 'rewind', ...target, fork: kin.fork });
}
