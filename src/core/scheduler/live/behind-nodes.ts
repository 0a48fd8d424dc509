/**
 * A member that is behind carries out no orders, or only late (docs/dev/adr/0105). It is no refusing node, because those
 * are emptied, and a stop there would not end either. So units that are there keep their place, and all others are banned.
 */

import { type ColocationRule, INFINITY_SCORE, type Rule } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { needsProbeOn } from '../../../model/nodes/behind.ts';
import type { Reason, ReasonOf } from '../../../model/reason.ts';
import { isActive, localAt } from '../facts.ts';
import { aboveAllScores } from '../faults/fault.ts';
import type { NodeView } from '../nodes.ts';
import { allPlaces, HOLD_SCORE } from '../places.ts';
import type { PolicyPlacement } from '../policy/decision.ts';
import type { BanInput } from '../policy/input.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Instance, Unit } from '../units.ts';
import type { Names } from './names.ts';

/** By the index of the instance. */
type Placements = readonly (PolicyPlacement | undefined)[];

interface BehindNode {
  readonly node: NodeId;
  readonly index: number;
  readonly reason: ReasonOf<'node-behind'>;
}

export function behindBans(situation: Situation, names: Names): readonly BanInput[] {
  return behindNodes(situation).flatMap(({ node, index, reason }) => {
    const there = new Set(situation.units.filter((unit) => isAt(unit, index)));
    const bound = withCompanions(situation, there, index);
    const banned = (unit: Unit): readonly string[] => {
      if (!bound.has(unit)) return unit.parts.map(({ primitive }) => primitive.id);
      return there.has(unit) && hasDistinctCopies(unit)
        ? otherCopies(situation, names, unit, index)
        : [];
    };
    return situation.units.flatMap(banned).map((resource) => ({ resource, node, reason }));
  });
}

/** Whether the policy distinguishes the copies of a clone, so that a node with one of them can get another one. */
function hasDistinctCopies({ clone }: Unit): boolean {
  return clone !== undefined && (clone.unique === true || clone.maxPerNode > 1);
}

/** The policy's names of all members of the copies that are not on a node. */
function otherCopies(
  { nodes }: Situation,
  names: Names,
  { clone, parts }: Unit,
  node: number,
): readonly string[] {
  const all = parts.flatMap(({ instances }) => instances);
  const copies = new Set(all.filter((it) => allPlaces(it).includes(node)).map(({ copy }) => copy));
  const own = new Set(all.filter(({ copy }) => copies.has(copy)).map((it) => names.inHistory(it)));
  const length = clone?.max ?? nodes.length;
  return parts
    .flatMap(({ primitive }) => Array.from({ length }, (_, number) => `${primitive.id}:${number}`))
    .filter((name) => !own.has(name));
}

/**
 * Holds the units that these placements would take from such a member, except those that are `moved` on request. Others are not
 * held, because a score also moves colocated resources.
 */
export function staysWishes(
  situation: Situation,
  placements: Placements,
  moved: ReadonlySet<Unit>,
): readonly BanInput[] {
  return behindNodes(situation).flatMap(({ node, index, reason }) =>
    situation.units
      .filter((unit) => !moved.has(unit))
      .flatMap(({ parts }): readonly BanInput[] => {
        const leaves = (instance: Instance): boolean =>
          allPlaces(instance).includes(index) && placements[instance.index]?.node !== node;
        const resource = parts[0]?.primitive.id;
        if (resource === undefined) return [];
        if (!parts.some(({ instances }) => instances.some(leaves))) return [];
        return [
          {
            resource,
            node,
            score: HOLD_SCORE,
            reason: { ...reason, ...aboveAllScores },
            isHabit: true,
          },
        ];
      }),
  );
}

/**
 * The bans and preferences for such a member also change the scores of colocated resources, and the order in which
 * capacity is given out. If that would move running instances, and the answer without them needs nothing new from the
 * member and moves fewer, that answer is better.
 */
export function calmerOf<Answer extends { readonly placements: Placements }>(
  situation: Situation,
  marked: Answer,
  askUnmarked: () => Answer,
): Answer {
  const behind = behindNodes(situation);
  if (behind.length === 0) return marked;
  const moved = displaced(situation, marked.placements);
  if (moved.size === 0) return marked;
  const unmarked = askUnmarked();
  const own = displaced(situation, unmarked.placements);
  const arrives = (instance: Instance): boolean =>
    behind.some(
      ({ node, index }) =>
        placedOn(unmarked.placements, instance) === node && !allPlaces(instance).includes(index),
    );
  const isCalmer = own.size < moved.size && [...own].every((instance) => moved.has(instance));
  return isCalmer && !situation.instances.some(arrives) ? unmarked : marked;
}

/** The instances that run, and would have to stop or move. */
function displaced(situation: Situation, placements: Placements): ReadonlySet<Instance> {
  return new Set(
    situation.instances.filter((instance) =>
      allPlaces(instance).some((at) => nodeAt(situation, at).id !== placedOn(placements, instance)),
    ),
  );
}

function placedOn(placements: Placements, { index }: Instance): string | undefined {
  const placement = placements[index];
  return placement?.role === 'stopped' ? undefined : placement?.node;
}

/** Why a resource stays on its node, if that is behind. */
export function staysReason({ behind }: NodeView): Reason | undefined {
  return behind && { ...behind, ...aboveAllScores };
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
  const { id } = partOf(situation, instance).primitive;
  // The start of a new resource waits without an order (`run-waits.ts`), because an eviction would prove nothing.
  return situation.newcomers.has(id) || !needsProbeOn(member, id, config, facts.level);
}

/** Without those that are emptied anyway. */
function behindNodes({ nodes }: Situation): readonly BehindNode[] {
  return nodes.flatMap(({ id: node, index, behind: reason, refusal }) =>
    reason === undefined || refusal !== undefined ? [] : [{ node, index, reason }],
  );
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
  const pairs = rules.flatMap(colocatedIn).flatMap((rule) => {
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

type Colocated = Pick<ColocationRule, 'dependent' | 'primary' | 'primaryRole'>;

/** The resources that a rule puts on one node. All members of sets count as companions of each other. */
function colocatedIn(rule: Rule): readonly Colocated[] {
  if (rule.kind !== 'colocation' && rule.kind !== 'colocation-sets') return [];
  if (rule.score < INFINITY_SCORE || rule.by !== undefined) return [];
  if (rule.kind === 'colocation') return [rule];
  const all = rule.sets.flatMap(({ resources }) => resources);
  return all.flatMap((dependent) => all.map((primary) => ({ dependent, primary })));
}
