/** The units that an update concerns. */

import { INFINITY_SCORE } from '../../../model/config.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { UpdateStatus } from '../../../model/updates/update-status.ts';
import { followersOf } from '../live/warm-addresses.ts';
import type { Situation } from '../situation.ts';
import type { Ties } from '../ties.ts';
import type { Part, Unit } from '../units.ts';

/** The unit whose copies an update changes. */
export function unitOf({ spans }: Situation, { primitives }: UpdateStatus): Unit | undefined {
  return primitives.flatMap((id) => spans.get(id)?.unit ?? [])[0];
}

/** The units with a floating address that belong on a node with a copy. */
export function addressUnits(situation: Situation, ties: Ties, unit: Unit): readonly Unit[] {
  return followersOf(situation, ties, unit, INFINITY_SCORE).filter(({ parts }) =>
    parts.some(isAddress),
  );
}

/** Any other unit would interrupt its own service for the move. */
export function movesInstantly({ parts }: Unit): boolean {
  return parts.every(isAddress);
}

function isAddress({ primitive }: Part): boolean {
  return kindOf(primitive.agent).setsAddresses === true;
}
