/**
 * A member that is behind carries out no orders, or only late (docs/dev/adr/0105). It is no refusing node, because those
 * are emptied, and a stop there would not end either. So units that are there keep their place, and all others are banned.
 */

import { needsProbeOn } from '../../../model/behind.ts';
import { INFINITY_SCORE } from '../../../model/config.ts';
import type { Reason } from '../../../model/reason.ts';
import { isActive, localAt } from '../facts.ts';
import type { NodeView } from '../nodes.ts';
import { allPlaces } from '../places.ts';
import type { BanInput, PolicyInput } from '../policy/input.ts';
import { partOf, type Situation } from '../situation.ts';
import type { Instance, Unit } from '../units.ts';

/** Stronger than usual preferences and readiness, and weaker than working servers and connections. */
const STAYS_SCORE = 20_000;

export function behindBans(situation: Situation): readonly BanInput[] {
  return situation.nodes.flatMap(({ id: node, index, behind, refusal }) => {
    if (behind === undefined || refusal !== undefined) return [];
    const there = new Set(situation.units.filter((unit) => isAt(unit, index)));
    const bound = withCompanions(situation, there, index);
    return situation.units.flatMap((unit): readonly BanInput[] => {
      const ids = unit.parts.map(({ primitive }) => primitive.id);
      if (!bound.has(unit)) return ids.map((resource) => ({ resource, node, reason: behind }));
      const [resource] = ids;
      if (!there.has(unit) || resource === undefined) return [];
      const score = STAYS_SCORE;
      return [{ resource, node, score, reason: { ...behind, score }, isHabit: true }];
    });
  });
}

/** Why a resource stays on its node, if that is behind. */
export function staysReason({ behind }: NodeView): Reason | undefined {
  return behind && { ...behind, score: STAYS_SCORE };
}

/** Copies on such members are not promoted. One that is promoted keeps its role. */
export function behindCopies({
  nodes,
  units,
}: Situation): NonNullable<PolicyInput['unpromotable']> {
  return nodes.flatMap(({ id: node, index, behind: reason }) => {
    if (reason === undefined) return [];
    return units
      .filter((unit) => unit.clone?.promotable !== undefined && !isPromotedAt(unit, index))
      .flatMap(({ parts }) => parts)
      .map(({ primitive }) => ({ resource: primitive.id, node, reason }));
  });
}

/**
 * Whether the probe of an instance is left until the node has caught up: it is not ordered, and nothing waits for it.
 */
export function isProbeDeferred(situation: Situation, instance: Instance, node: NodeView): boolean {
  if (node.behind === undefined) return false;
  const local = localAt(instance.locals, node.index);
  if (local.order !== undefined && local.order.action !== 'probe') return false;
  // A running instance is monitored anyway. One that counts as stopped is probed again because it was seen there.
  if (local.state !== 'unknown') return isActive(local) && local.order === undefined;
  const { config, facts } = situation;
  const member = facts.members.find((item) => item.node === node.id) ?? {};
  return !needsProbeOn(member, partOf(situation, instance).primitive.id, config, facts.level);
}

function isAt({ parts }: Unit, node: number): boolean {
  return parts.some(({ instances }) => instances.some((item) => allPlaces(item).includes(node)));
}

function isPromotedAt({ parts }: Unit, node: number): boolean {
  return parts.some(({ instances }) =>
    instances.some(({ locals }) => {
      const { isPromoted, order } = localAt(locals, node);
      return isPromoted || order?.action === 'promote';
    }),
  );
}

/** Adds the units that can only run beside these. A ban would pull those that work away from the node. */
function withCompanions(
  { rules, spans }: Situation,
  there: ReadonlySet<Unit>,
  node: number,
): ReadonlySet<Unit> {
  const pairs = rules.flatMap((rule) => {
    if (rule.kind !== 'colocation' || rule.score < INFINITY_SCORE || rule.by !== undefined)
      return [];
    const dependent = spans.get(rule.dependent)?.unit;
    const primary = spans.get(rule.primary)?.unit;
    if (dependent === undefined || primary === undefined) return [];
    const isBinding =
      primary.clone === undefined ||
      (rule.primaryRole === 'promoted' && isPromotedAt(primary, node));
    return isBinding ? [{ dependent, primary }] : [];
  });
  const bound = new Set(there);
  for (const unit of bound) {
    for (const { dependent, primary } of pairs) if (primary === unit) bound.add(dependent);
  }
  return bound;
}
