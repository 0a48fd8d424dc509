/**
 * An instance that was stopped by hand counts as running, so any move or restart would start it (docs/dev/adr/0158). These rules
 * postpone what the cluster would do of its own accord. Bans, requests of users and the repair of what it needs still go first.
 */

import { INFINITY_SCORE } from '../../model/config.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { Snapshot } from '../../model/plan.ts';
import type { ReasonOf } from '../../model/reason.ts';
import { isHeld } from '../../model/resources/by-hand.ts';
import { resourceContains } from '../../model/resources/resources.ts';
import { influencesOf, reachedFrom } from '../../model/runs/neighbours.ts';
import type { GrantedMove } from './moves.ts';
import { placesOf } from './places.ts';
import type { PolicyPlacement } from './policy/decision.ts';
import type { BanInput } from './policy/input.ts';
import type { Situation } from './situation.ts';
import { readTies } from './ties.ts';
import type { Unit, Units } from './units.ts';

export interface Hold {
  readonly reason: ReasonOf<'stopped-by-hand'>;
  readonly unit: Unit;
  /** Its own primitive, and all that influence its place or its start. */
  readonly needs: ReadonlySet<ResourceId>;
}

/** The holds on members, without those whose restart a user has requested. */
export function readHolds({ config, status, wishes }: Snapshot, { spans }: Units): readonly Hold[] {
  return status.instances.filter(isHeld).flatMap(({ instance, node, assignment = 0 }) => {
    const id = primitiveOf(instance);
    const unit = spans.get(id)?.unit;
    const restarts = [
      ...wishes
        .filter((it) => it.kind === 'restart')
        .filter((it) => resourceContains(config, it.resource, id)),
      ...(status.updates ?? [])
        .flatMap((it) => it.restarts)
        .filter((it) => it.kind === 'asked')
        .filter((it) => it.primitives.includes(id)),
    ];
    const isJoined = status.members.some((it) => it.node === node && it.presence === 'joined');
    if (!unit || !isJoined || restarts.some((it) => assignment <= it.afterOrder)) return [];
    const needs = reachedFrom([id], influencesOf(config).prerequisites);
    return { reason: { rule: 'stopped-by-hand', instance, node } as const, unit, needs };
  });
}

/** The hold that a move or restart of this instance may end. The other copies of a held one are free. */
export function holdBehind(
  { holds, spans }: Pick<Situation, 'holds' | 'spans'>,
  instance: InstanceId,
  node: NodeId | undefined,
): Hold['reason'] | undefined {
  return holds.find(({ needs, unit, reason }) => {
    const id = primitiveOf(instance);
    return needs.has(id) && (node === reason.node || spans.get(id)?.unit !== unit);
  })?.reason;
}

/** The single units that share the node of a held one. Their faults must not move it: the stop itself is their likely cause. */
export function heldUnits(situation: Situation): ReadonlyMap<Unit, NodeId> {
  return new Map(
    situation.holds.flatMap(({ unit, reason }) =>
      [...companionsOf(situation, [unit])].map((it) => [it, reason.node]),
    ),
  );
}

/** Preferences against the moves among these placements that may end a hold. */
export function holdWishes(
  situation: Situation,
  placements: readonly (PolicyPlacement | undefined)[],
  moves: readonly GrantedMove[],
): readonly BanInput[] {
  if (situation.holds.length === 0) return [];
  const moved = companionsOf(
    situation,
    moves.map(({ unit }) => unit),
  );
  const instances = situation.units
    .filter((unit) => !moved.has(unit))
    .flatMap(({ parts }) => parts.flatMap((part) => part.instances));
  return instances.flatMap((instance) => {
    const node = situation.nodes[placesOf(instance)[0] ?? -1]?.id;
    if (node === undefined || placements[instance.index]?.node === node) return [];
    const reason = holdBehind(situation, instance.id, node);
    const resource = primitiveOf(instance.id);
    return reason ? { resource, node, score: INFINITY_SCORE, reason, isHabit: true } : [];
  });
}

/** The single units among these, with those that must run on the same node. */
function companionsOf(situation: Situation, units: readonly Unit[]): ReadonlySet<Unit> {
  const isSingle = ({ clone }: Unit): boolean => clone === undefined;
  const pairs = readTies(situation)
    .all.filter(({ score }) => score >= INFINITY_SCORE)
    .map(({ dependent, primary }) => [dependent.unit, primary.unit].filter(isSingle));
  const found = new Set(units.filter(isSingle));
  for (const unit of found)
    for (const other of pairs.filter((pair) => pair.includes(unit)).flat()) found.add(other);
  return found;
}
