/** Keeps floating addresses and the promoted role away from a copy in its turn, if another copy can have them. */

import { INFINITY_SCORE } from '../../../model/config.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { Reason } from '../../../model/reason.ts';
import type { UpdateStatus } from '../../../model/updates/update-status.ts';
import { warmUnits } from '../live/warm-addresses.ts';
import type { Decision } from '../policy/decision.ts';
import type { BanInput, PolicyInput } from '../policy/input.ts';
import type { Situation } from '../situation.ts';
import type { Ties } from '../ties.ts';
import type { Part, Unit } from '../units.ts';

type Unpromotable = NonNullable<PolicyInput['unpromotable']>;

/** Stronger than usual preferences, and weaker than a server that does not answer. */
const SWITCH_SCORE = 30_000;

/** The unit whose copies an update changes. */
export function unitOf({ spans }: Situation, { primitives }: UpdateStatus): Unit | undefined {
  return primitives.flatMap((id) => spans.get(id)?.unit ?? [])[0];
}

/** The units with a floating address that belong on a node with a copy. */
export function addressUnits(situation: Situation, ties: Ties, unit: Unit): readonly Unit[] {
  if (unit.clone === undefined) return [];
  const warm = warmUnits(situation).filter(({ servers }) => servers === unit);
  const tied = (ties.ofPrimary.get(unit.index) ?? [])
    .filter(({ score }) => score >= INFINITY_SCORE)
    .map(({ dependent }) => dependent.unit)
    .filter(({ clone, parts }) => clone === undefined && parts.some(isAddress));
  return [...warm.map(({ addresses }) => addresses), ...tied];
}

/** Any other unit would interrupt its own service for the move. */
export function movesInstantly({ parts }: Unit): boolean {
  return parts.every(isAddress);
}

function isAddress({ primitive }: Part): boolean {
  return kindOf(primitive.agent).setsAddresses === true;
}

/** Preferences of addresses for the nodes without a turn. They are no bans: any node is better than none. */
export function switchoverWishes(situation: Situation, ties: Ties): readonly BanInput[] {
  return (situation.facts.updates ?? []).flatMap((update) => {
    const unit = unitOf(situation, update);
    const avoided = update.turns.filter(({ isSwitched }) => isSwitched).map(({ node }) => node);
    const [node] = avoided;
    if (unit === undefined || node === undefined) return [];
    const score = SWITCH_SCORE;
    const reason: Reason = { rule: 'update', resource: update.resource, node, score };
    const others = situation.nodes.filter(({ id }) => !avoided.includes(id));
    return addressUnits(situation, ties, unit)
      .filter(movesInstantly)
      .flatMap(({ parts }) => parts.slice(0, 1))
      .flatMap(({ primitive: { id: resource } }) =>
        others.map(({ id }): BanInput => ({ resource, node: id, score, reason, isHabit: true })),
      );
  });
}

/** The copies that give up the promoted role. `ask` has the decision of the policy if these are excluded. */
export function switchoverBars(
  situation: Situation,
  ask: (bars: Unpromotable) => Decision,
): Unpromotable {
  return (situation.facts.updates ?? []).flatMap((update) => {
    const { resource, primitives, turns } = update;
    const max = unitOf(situation, update)?.clone?.promotable?.max;
    const [first] = primitives;
    if (max === undefined || first === undefined) return [];
    const bars = turns
      .filter(({ isSwitched }) => isSwitched)
      .map(({ node }): Unpromotable[number] => {
        return { resource: first, node, reason: { rule: 'update', resource, node, score: 0 } };
      });
    if (bars.length === 0) return [];
    const promoted = ask(bars).placements.filter(
      (placement) => placement.resource === first && placement.role === 'promoted',
    );
    return promoted.length >= max ? bars : [];
  });
}
