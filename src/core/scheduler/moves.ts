import type { InstanceId } from '../../model/ids.ts';
import type { Contribution, Snapshot, Wish } from '../../model/plan.ts';
import type { Reason } from '../../model/reason.ts';
import { switchesOver } from '../../model/resources/switchover.ts';
import type { InstanceStatus } from '../../model/status.ts';
import type { FaultTable } from './faults/fault-table.ts';
import { isLeftOut, leadOf } from './group-leads.ts';
import { placesOf } from './places.ts';
import type { Decision, PolicyPlacement } from './policy/decision.ts';
import { INFINITE } from './policy/scores.ts';
import { whyNoSwitchover } from './role-moves.ts';
import { nodeAt, type Situation } from './situation.ts';
import type { Unit } from './units.ts';

export type MoveWish = Extract<Wish, { readonly kind: 'move' }>;

/** Whether a requested move is possible. */
export type MoveVerdict =
  | {
      readonly kind: 'granted';
      readonly wish: MoveWish;
      readonly unit: Unit;
      readonly node: number;
    }
  | { readonly kind: 'refused'; readonly wish: MoveWish; readonly reason: Reason };

export type GrantedMove = Extract<MoveVerdict, { readonly kind: 'granted' }>;

/** Asks the policy for its decision if these moves are the only requests of users. */
export type Ask = (snapshot: Snapshot, moves: readonly GrantedMove[]) => Decision;

/** Refuses moves that are impossible, and those that would be reverted immediately: two outages for nothing. */
export function judgeMoves(
  snapshot: Snapshot,
  faults: FaultTable,
  ask: Ask,
): readonly MoveVerdict[] {
  const { situation } = faults;
  return situation.wishes.flatMap((wish): readonly MoveVerdict[] => {
    if (wish.kind !== 'move') return [];
    const unit = situation.spans.get(wish.resource)?.unit;
    const node = situation.nodeIndex.get(wish.to);
    if (unit === undefined || node === undefined) {
      const reason: Reason =
        unit === undefined
          ? { rule: 'removed', resource: wish.resource }
          : { rule: 'not-joined', node: wish.to };
      return [{ kind: 'refused', wish, reason }];
    }
    const granted: GrantedMove = { kind: 'granted', wish, unit, node };
    const reason =
      hindrance(situation, unit, node) ??
      (unit.clone === undefined
        ? whyNotStaying(snapshot, situation, granted, ask)
        : whyNoSwitchover(snapshot, faults, granted, ask));
    return [reason === undefined ? granted : { kind: 'refused', wish, reason }];
  });
}

function hindrance(situation: Situation, unit: Unit, node: number): Reason | undefined {
  if (unit.clone !== undefined && !switchesOver(unit.clone, situation.facts.level))
    return { rule: 'runs-everywhere', resource: unit.id };
  const lead = leadOf(situation, unit);
  for (const part of unit.parts) {
    const own = part.frozen ?? (part === lead ? part.intended : undefined);
    if (own !== undefined) return own;
  }
  return situation.nodes[node]?.refusal;
}

/** Why it cannot run on the node, or would leave it again as soon as it is there. */
function whyNotStaying(
  snapshot: Snapshot,
  situation: Situation,
  move: GrantedMove,
  ask: Ask,
): Reason | undefined {
  const runsThere = move.unit.parts.some((part) =>
    part.instances.some((instance) => placesOf(instance).includes(move.node)),
  );
  if (runsThere) return undefined;
  const now = ask(snapshot, [move]);
  const goesElsewhere = placementsOf(situation, move, now).find(
    ({ node }) => node !== move.wish.to,
  );
  if (goesElsewhere !== undefined) return barOf(move, now, goesElsewhere);
  const then = ask(asIfDone(snapshot, situation, now), []);
  for (const placement of placementsOf(situation, move, then)) {
    if (placement.node === move.wish.to) continue;
    const reason =
      barOf(move, then, placement) ?? leavingRule(placement) ?? ruleAgainst(move, then, placement);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

function placementsOf(
  situation: Situation,
  { unit }: GrantedMove,
  { placements }: Decision,
): readonly PolicyPlacement[] {
  const lead = leadOf(situation, unit);
  const moving = unit.parts.filter((part) => part === lead || !isLeftOut(situation, part));
  const primitives = new Set<string>(moving.map(({ primitive }) => primitive.id));
  return placements.filter(({ resource }) => primitives.has(resource));
}

function barOf(
  move: GrantedMove,
  decision: Decision,
  placement: PolicyPlacement,
): Reason | undefined {
  return termsAt(move, decision, placement).find(({ score }) => score <= -INFINITE)?.reason;
}

function ruleAgainst(
  move: GrantedMove,
  decision: Decision,
  placement: PolicyPlacement,
): Reason | undefined {
  const terms = termsAt(move, decision, placement);
  return terms.find(({ score, reason }) => reason.rule === 'location' && score < 0)?.reason;
}

function termsAt(
  { wish }: GrantedMove,
  decision: Decision,
  placement: PolicyPlacement,
): readonly Contribution[] {
  return decision.candidates(placement.instance).find(({ node }) => node === wish.to)?.terms ?? [];
}

function leavingRule({ reason }: PolicyPlacement): Reason | undefined {
  const because = reason.rule === 'better-node' ? reason.because?.rule : undefined;
  return because === 'location' ? reason : undefined;
}

/** The cluster after everything has moved to where the policy wants it, without any requests of users. */
function asIfDone(snapshot: Snapshot, situation: Situation, { placements }: Decision): Snapshot {
  const { status, wallMs } = snapshot;
  const nodeOf = new Map(placements.map(({ instance, node }) => [instance, node]));
  const moved = new Map<InstanceId, InstanceStatus>();
  for (const { id: instance, home } of situation.instances) {
    const index = situation.nodeIndex.get(nodeOf.get(instance) as never);
    if (home !== undefined || index === undefined) continue;
    const { id: node } = nodeAt(situation, index);
    const state = { role: 'started', failed: undefined, blocked: undefined } as const;
    moved.set(instance, { instance, node, ...state, assignment: 1, sinceMs: wallMs });
  }
  const others = status.instances.filter(({ instance }) => !moved.has(instance));
  const orders = status.orders.filter(({ instance }) => !moved.has(instance));
  const instances = [...others, ...moved.values()];
  return { ...snapshot, wishes: [], status: { ...status, instances, orders } };
}
