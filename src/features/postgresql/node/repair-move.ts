/* D9: the way from a known cause to a repair. The source must work, the data must be safe meanwhile, and the node must have the turn. */

import { isSameData } from '../../../base/same-data.ts';
import type { Label, Look, Source, Step } from '../model/replicas/protocol.ts';
import { hasTwoOthers, turnOf } from '../model/replicas/replacement.ts';
import type { RepairKind } from '../model/replicas/replica-set.ts';
import type { Move } from './move.ts';
import type { View } from './view.ts';

export interface Target {
  readonly source: Source;
  readonly label: Label;
}

/** `meanwhile`: the step while the repair has to wait. */
export function repairMove(
  view: View,
  { clearance }: Look,
  wanted: Target & ({ readonly kind: 'copy' } | { readonly kind: 'rewind'; readonly fork: number }),
  meanwhile: Step,
): Move {
  const { set, self } = view;
  const { kind: repair, source } = wanted;
  const known =
    clearance?.repair === repair && isSameData(clearance.source, source) ? clearance : undefined;
  const isAsked = set.replaced?.includes(self) === true;
  const mayClear = set.discarded?.includes(self) || (!isAsked && hasTwoOthers(set, self, view));
  const lackOfRoom = mayClear ? undefined : known?.lack;
  if (known === undefined || known.isStale)
    return {
      step: { kind: 'check', repair, source },
      lackOfRoom: isAsked ? undefined : lackOfRoom,
    };
  if (lackOfRoom !== undefined)
    return isAsked
      ? { step: meanwhile, change: { kind: 'decline', version: set.version, reason: lackOfRoom } }
      : { step: meanwhile, lackOfRoom };
  if (!hasTurn(view, repair)) return { step: meanwhile, turn: repair };
  if (wanted.kind === 'rewind') return { step: wanted, turn: repair };
  const keeps = isAsked && !set.discarded?.includes(self);
  const old = keeps ? 'keep' : known.lack === undefined ? 'hold' : 'clear';
  return { step: { ...wanted, old }, turn: repair };
}

/** During an upgrade from level 28 the reports stand in for the turns, and two nodes can begin in the same moment. */
function hasTurn({ set, self, hasTurns, status }: View, repair: RepairKind): boolean {
  if (hasTurns) return turnOf(set, self) === repair;
  const state = repair === 'copy' ? 'copying' : 'rewinding';
  return !status.members.some(
    ({ node, presence }) =>
      node !== self && presence === 'joined' && set.copies[node]?.state === state,
  );
}
