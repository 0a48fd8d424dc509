/*
 * A move of a promotable clone is a switchover: while it is granted, all other nodes are barred from promotion. Each plan judges it
 * again, so the bars fall as soon as the target cannot take the role.
 */

import { INFINITY_SCORE } from '../../model/config.ts';
import { instanceId, isExclusive, nodeId, primitiveOf } from '../../model/ids.ts';
import type { Snapshot } from '../../model/plan.ts';
import type { Reason } from '../../model/reason.ts';
import { type InstanceStatus, type MemberStatus, promotionAttribute } from '../../model/status.ts';
import { isUp, type Local, localAt } from './facts.ts';
import type { FaultTable } from './faults/fault-table.ts';
import type { Ask, GrantedMove } from './moves.ts';
import type { Decision, PolicyPlacement } from './policy/decision.ts';
import type { BanInput } from './policy/input.ts';
import type { Situation } from './situation.ts';
import type { Unit } from './units.ts';

/** A node gives its order back while it lacks data. If it keeps doing so, another copy must get its chance. */
const WITHDRAWALS_MAX = 3;

export function promotionBars(
  { nodes }: Situation,
  { unit, wish }: GrantedMove,
): readonly BanInput[] {
  if (unit.clone === undefined) return [];
  const reason: Reason = { rule: 'moved-by-hand', resource: wish.resource, to: wish.to };
  return nodes
    .filter(({ id }) => id !== wish.to)
    .flatMap(({ id: node }) =>
      unit.parts.map(({ primitive }) => ({ resource: primitive.id, node, reason })),
    );
}

/** Why the copy on the target cannot take the promoted role, or would lose it again immediately. */
export function whyNoSwitchover(
  snapshot: Snapshot,
  faults: FaultTable,
  move: GrantedMove,
  ask: Ask,
): Reason | undefined {
  const { situation } = faults;
  const { unit, wish } = move;
  // The clone and its primitive are two names, and the bars of two requests would leave no node.
  const last = situation.wishes.findLast(
    (it) => it.kind === 'move' && situation.spans.get(it.resource)?.unit === unit,
  );
  if (last?.kind === 'move' && last.to !== wish.to)
    return { rule: 'moved-by-hand', resource: last.resource, to: last.to };
  const unready = whyUnready(move);
  if (unready !== undefined) return unready;
  if (localsOn(unit, move.node).some(({ order }) => order?.action === 'promote')) return undefined;
  const now = ask(snapshot, [move]);
  const refusal = whyNotPromoted(move, now);
  const isWaiting = situation.nodes.some(
    ({ index }) =>
      index !== move.node && localsOn(unit, index).some((it) => it.isPromoted && isUp(it)),
  );
  // Once the demotion has begun, the target is the quickest way to a primary.
  if (refusal !== undefined || !isWaiting) return refusal;
  return (
    whyNotServing(faults, move, now) ??
    whyReverted(move, ask(asIfSwitched(snapshot, move, now), []))
  );
}

function localsOn({ parts }: Unit, node: number): readonly Local[] {
  return parts.flatMap(({ instances }) => instances.map(({ locals }) => localAt(locals, node)));
}

function whyUnready(move: GrantedMove): Reason | undefined {
  const locals = localsOn(move.unit, move.node);
  if (locals.some(({ failure }) => failure !== undefined))
    return unableTarget(move, 'it has failed');
  if (!locals.some(({ state }) => state === 'started'))
    return unableTarget(move, 'it does not run there');
  if ((move.wish.withdrawals ?? 0) < WITHDRAWALS_MAX) return undefined;
  return unableTarget(move, `it has declined the promotion ${WITHDRAWALS_MAX} times`);
}

export function unableTarget({ unit, wish }: GrantedMove, text: string): Reason {
  return { rule: 'unfit', instance: instanceId(unit.id), node: wish.to, text };
}

function placementsOf({ parts }: Unit, { placements }: Decision): readonly PolicyPlacement[] {
  return placements.filter(({ resource }) =>
    parts.some(({ primitive, intended }) => primitive.id === resource && intended === undefined),
  );
}

function whyNotPromoted(move: GrantedMove, decision: Decision): Reason | undefined {
  const there = placementsOf(move.unit, decision).filter(({ node }) => node === move.wish.to);
  if (there.some(({ role }) => role === 'promoted')) return undefined;
  return there[0]?.notPromotedFor ?? unableTarget(move, 'it is about to stop');
}

/** Clients need the copy, and all that must run beside the promoted one. */
function whyNotServing(
  faults: FaultTable,
  { unit, wish }: GrantedMove,
  now: Decision,
): Reason | undefined {
  const followers = (faults.ties.ofPrimary.get(unit.index) ?? [])
    .filter(({ isWithPromoted, score }) => isWithPromoted && score >= INFINITY_SCORE)
    .map(({ dependent }) => dependent.unit)
    .filter(({ clone }) => clone === undefined);
  const [fault] = [
    ...[unit, ...followers].flatMap((it) => faults.hindrances(it, wish.to)),
    ...faults.of(unit, wish.to).filter(({ kind }) => kind === 'behind'),
  ];
  const stranded = followers
    .flatMap((it) => placementsOf(it, now))
    .find(({ node, places }) => node === undefined && places.length > 0);
  return fault?.reason ?? stranded?.reason;
}

function whyReverted(move: GrantedMove, then: Decision): Reason | undefined {
  const reason = whyNotPromoted(move, then);
  const winner = placementsOf(move.unit, then).find(({ role }) => role === 'promoted')?.node;
  if (reason?.rule !== 'promoted-limit' || winner === undefined) return reason;
  return { rule: 'better-node', from: move.wish.to, to: nodeId(winner), because: undefined };
}

/** The cluster after the switchover, without any requests of users. */
function asIfSwitched(snapshot: Snapshot, move: GrantedMove, { placements }: Decision): Snapshot {
  const { status } = snapshot;
  const switched = status.instances.map((it): InstanceStatus => {
    if (it.role === 'stopped' && !isExclusive(it.instance)) return it;
    const own = placements.filter(({ resource }) => resource === primitiveOf(it.instance));
    const role = own.find(({ node }) => node === it.node)?.role ?? 'stopped';
    return { ...it, role: role === 'promoted' || role === 'stopped' ? role : 'started' };
  });
  const members = withBestScores(status.members, move);
  return {
    ...snapshot,
    wishes: [],
    status: { ...status, instances: switched, members, orders: [] },
  };
}

/** Agents give the best promotion score to the copy that is promoted, so the target trades scores with the best node. */
function withBestScores(
  members: readonly MemberStatus[],
  { unit, wish }: GrantedMove,
): readonly MemberStatus[] {
  return unit.parts.reduce((all, { primitive }) => {
    const name = promotionAttribute(primitive.id);
    const scoreOf = ({ attributes }: MemberStatus): number =>
      Number(attributes?.[name]?.replace(/infinity/i, String(INFINITY_SCORE)));
    const scored = all.filter((it) => it.presence === 'joined' && !Number.isNaN(scoreOf(it)));
    const [best] = scored.toSorted((a, b) => scoreOf(b) - scoreOf(a));
    const target = scored.find(({ node }) => node === wish.to);
    return all.map((it) => {
      const other = it === best ? target : it === target ? best : undefined;
      return other
        ? { ...it, attributes: { ...it.attributes, [name]: String(scoreOf(other)) } }
        : it;
    });
  }, members);
}
