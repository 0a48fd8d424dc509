import { INFINITY_SCORE } from '../../../model/config.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import type { NodeFault } from '../../../model/standing/fault-kinds.ts';
import { placesOf } from '../places.ts';
import { nodeAt, type Situation } from '../situation.ts';
import type { Instance, Unit } from '../units.ts';

/** What a source reports into the table. It has no score: its kind has the rank. */
export interface Fault extends NodeFault {
  readonly unit: Unit;
  /**
   * What placement does about it. For a clone that concerns only the promoted role, because a faulty copy is better than none.
   *
   *   avoids     a node without the fault is better, and this one is better than none
   *   excludes   never this node
   *   none       nothing, for example within the patience of the resource
   */
  readonly effect: 'avoids' | 'excludes' | 'none';
  /** The effect is on the start of these primitives, and not on the whole unit or its role. */
  readonly primitives?: readonly ResourceId[] | undefined;
  /** When the fault ends or gets an effect by time alone; wall clock, ms. */
  readonly untilMs?: number | undefined;
}

/** Reasons keep the field `score` for programs that read it. No score of a user outweighs a fault. */
export const aboveAllScores: { readonly score: number } = { score: INFINITY_SCORE };

/** The nodes that have any part of a unit. */
export function holdersOf(
  situation: Situation,
  { parts }: Pick<Unit, 'parts'>,
  places: (instance: Instance) => readonly number[] = placesOf,
): ReadonlySet<NodeId> {
  const indexes = parts.flatMap(({ instances }) => instances.flatMap((it) => places(it)));
  return new Set(indexes.map((index) => nodeAt(situation, index).id));
}

/** The nodes on which a copy of a unit is promoted, or is being promoted. */
export function promotedOn(situation: Situation, unit: Unit): ReadonlySet<NodeId> {
  return holdersOf(situation, unit, ({ notable, locals }) =>
    notable.filter((at) => locals[at]?.isPromoted || locals[at]?.order?.action === 'promote'),
  );
}
