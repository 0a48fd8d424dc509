import { FOREVER_MS } from '../../model/config.ts';
import { primitiveOf } from '../../model/ids.ts';
import type {
  Assignment,
  FailureBan,
  Plan,
  PlannedAction,
  Snapshot,
  Wish,
} from '../../model/plan.ts';
import type { Reason } from '../../model/reason.ts';
import { DISRUPTION_MS, presentDisruption } from '../../model/standing/disruption.ts';
import { isUp, localAt } from './facts.ts';
import { withRecovery } from './lease-recovery.ts';
import { type Considered, consider } from './live/consider.ts';
import type { Draft } from './live/draft.ts';
import { type Drafts, planActions } from './live/plan-actions.ts';
import type { Verdict } from './live/verdict.ts';
import type { GrantedMove } from './moves.ts';
import { unableTarget } from './role-moves.ts';
import { lockEndMs, nodeAt, partOf } from './situation.ts';
import { afterNeeds } from './topology.ts';
import type { Instance, Span } from './units.ts';
import { planUpdates } from './updates/plan-updates.ts';

/** The waits between actions; there are no others. */
type Waits = Pick<Drafts, 'before' | 'blocked'>;

const none: readonly never[] = [];
const urgency: Partial<Record<Draft['action'], 1 | 2 | 3>> = { stop: 1, start: 2, probe: 3 };

type WishDone = Plan['wishesDone'][number];

/**
 * Decides where everything runs, which actions that needs, and why. A pure function: equal snapshots give equal plans,
 * whatever the order of their keys. It has no memory; each plan follows from the facts alone. The policy (`policy/`)
 * decides about placement and order. Orders in progress, unprobed instances and lost nodes are handled in `live/`.
 */
export function schedule(snapshot: Snapshot): Plan {
  return planOf(consider(snapshot), snapshot);
}

export function planOf(considered: Considered, snapshot: Snapshot): Plan {
  return withRecovery(ownPlan(considered, snapshot), snapshot, (it) => ownPlan(consider(it), it));
}

function ownPlan(considered: Considered, snapshot: Snapshot): Plan {
  const { situation, written } = considered;
  const { notes } = considered.answer.copies;
  const actions = sequenceActions(planActions(considered)).map((action) =>
    action.action === 'probe' ? action : written(action),
  );
  const updates = snapshot.status.updates && planUpdates(considered, snapshot, actions);
  return {
    assignments: situation.instances.map((instance) => assignmentOf(considered, instance)),
    actions,
    wishesDone: written(wishesDone(considered, actions)),
    bans: situation.limits.flatMap(({ kind, reason }) =>
      kind === 'ban' && isFailureBan(reason) ? [reason] : [],
    ),
    ...(notes.length === 0 ? {} : { copyNotes: notes }),
    ...updates,
    recheckAtMs: recheckAt(considered, updates?.recheckAtMs),
  };
}

function isFailureBan(reason: Reason): reason is FailureBan {
  return reason.rule === 'too-many-failures' || reason.rule === 'unusable';
}

function assignmentOf(
  { situation, verdicts, written }: Considered,
  instance: Instance,
): Assignment {
  const verdict = verdicts[instance.index];
  if (verdict === undefined) throw new RangeError(`no verdict for ${instance.id}`);
  return {
    instance: instance.id,
    resource: partOf(situation, instance).primitive.id,
    node: verdict.node === undefined ? undefined : nodeAt(situation, verdict.node).id,
    ...(verdict.role === undefined ? {} : { role: verdict.role }),
    ...(verdict.notPromoted === undefined ? {} : { notPromoted: verdict.notPromoted }),
    // Computed when it is read, like the reason of the verdict.
    get reason() {
      return written(verdict.reason);
    },
  };
}

/** When a new plan is needed because of the time: a failure or a rule expires, or a date is reached. */
function recheckAt(
  { situation, answer }: Considered,
  updateMs: number | undefined,
): number | undefined {
  const { limits, locks, options } = situation;
  const times = limits.map((limit) => limit.untilMs);
  if (options.shutdownLockMs < FOREVER_MS) {
    for (const lock of locks) times.push(lockEndMs(options, lock));
  }
  const holder = presentDisruption(situation.facts, situation.wallMs);
  if (holder !== undefined) times.push(holder.sinceMs + DISRUPTION_MS);
  for (const atMs of [answer.recheckAtMs, answer.copies.recheckAtMs, updateMs]) {
    if (atMs !== undefined) times.push(atMs);
  }
  return times.length === 0 ? undefined : Math.min(...times);
}

/**
 * Sorts the actions so that each comes after those that it waits for. An action that waits for a blocked one is blocked
 * for the same reason, and so are actions that wait for each other in a cycle.
 */
function sequenceActions(drafts: Drafts): readonly PlannedAction[] {
  const { all, marks, ...waits } = drafts;
  const done = new Map<Draft, PlannedAction>();
  const order = afterNeeds(byUrgency(all), (item) => waits.before.get(item) ?? none, marks);
  return order.map((draft) => {
    if (isPlain(draft, waits)) return draft;
    const action = plannedAction(draft, waits, done);
    done.set(draft, action);
    return action;
  });
}

/** Whether the draft needs no change. That is quick, because a new cluster has very many such probes. */
function isPlain(draft: Draft, { before, blocked }: Waits): boolean {
  return !before.has(draft) && !blocked.has(draft);
}

function plannedAction(
  draft: Draft,
  waits: Waits,
  done: ReadonlyMap<Draft, PlannedAction>,
): PlannedAction {
  const needs = waits.before.get(draft) ?? none;
  const after = needs.map((need) => need.id);
  let blockedBy = draft.inFlight ? undefined : (waits.blocked.get(draft) ?? draft.blockedBy);
  for (const need of needs) {
    if (blockedBy !== undefined) break;
    const before = isPlain(need, waits) ? need : done.get(need);
    blockedBy =
      before === undefined
        ? { rule: 'order-cycle', resource: primitiveOf(draft.instance) }
        : before.blockedBy;
  }
  return { ...draft, after, blockedBy };
}

/** Actions in progress come first, then stops and starts, then probes. */
function byUrgency(drafts: readonly Draft[]): readonly Draft[] {
  const ranked: readonly [Draft[], Draft[], Draft[], Draft[]] = [[], [], [], []];
  for (const draft of drafts) {
    ranked[draft.inFlight ? 0 : (urgency[draft.action] ?? 2)].push(draft);
  }
  return ranked.flat();
}

/** Requests of users that are fulfilled, and those that are impossible, with the reason. */
function wishesDone(
  considered: Considered,
  actions: readonly PlannedAction[],
): readonly WishDone[] {
  const { situation, verdicts } = considered;
  return situation.wishes.flatMap((wish): readonly WishDone[] => {
    const span = situation.spans.get(wish.resource);
    if (span === undefined) return [hopeless(wish, { rule: 'removed', resource: wish.resource })];
    const done =
      wish.kind === 'move'
        ? judgeMove(considered, wish, span, actions)
        : judgeRestart(verdicts, wish, span);
    const isEarly =
      wish.kind === 'move' && done?.fulfilled && areTiedOnTheWay(considered, span, actions);
    return done === undefined || isEarly ? [] : [done];
  });
}

/** Whether resources that a move has taken along or displaced have yet to start. Without the request they would return, and undo it. */
function areTiedOnTheWay(
  { situation, ties }: Considered,
  { unit }: Span,
  actions: readonly PlannedAction[],
): boolean {
  const tied = new Set([unit]);
  for (const { index } of tied) {
    for (const { primary } of ties.ofDependent.get(index) ?? []) tied.add(primary.unit);
    for (const { dependent } of ties.ofPrimary.get(index) ?? []) tied.add(dependent.unit);
  }
  return actions.some(({ action, instance, inFlight, blockedBy }) => {
    if (action !== 'start' || inFlight || blockedBy !== undefined) return false;
    const other = situation.spans.get(primitiveOf(instance))?.unit;
    return other !== undefined && other !== unit && other.clone === undefined && tied.has(other);
  });
}

function judgeMove(
  considered: Considered,
  wish: Extract<Wish, { readonly kind: 'move' }>,
  span: Span,
  actions: readonly PlannedAction[],
): WishDone | undefined {
  const { situation, verdicts, ties } = considered;
  const to = situation.nodeIndex.get(wish.to);
  const instances = span.unit.parts.flatMap((part) => part.instances);
  const wanted = instances.filter((instance) => verdicts[instance.index]?.node !== undefined);
  const isThere = (instance: Instance): boolean =>
    to !== undefined && isUp(localAt(instance.locals, to));
  if (span.unit.clone === undefined && wanted.length > 0 && wanted.every(isThere)) {
    return { id: wish.id, fulfilled: true, reason: undefined };
  }
  const move = considered.answer.moves.find((it) => it.wish.id === wish.id);
  if (move?.kind === 'refused') return hopeless(wish, move.reason);
  if (move?.unit.clone !== undefined) return judgeSwitchover(move, actions);
  const counts = (instance: Instance): boolean =>
    wanted.includes(instance) || !partOf(situation, instance).settings.independent;
  const first = instances.find(counts) ?? instances[0];
  const verdict = first && verdicts[first.index];
  if (verdict === undefined || considered.answer.waiting.has(span.unit.index)) return undefined;
  if (verdict.node === to) return undefined;
  const elsewhere = verdict.node === undefined ? undefined : nodeAt(situation, verdict.node).id;
  const bound =
    ties.ofDependent.get(span.unit.index)?.[0] ?? ties.ofPrimary.get(span.unit.index)?.[0];
  const reason =
    elsewhere === undefined
      ? verdict.reason
      : (bound?.reason ?? {
          rule: 'better-node' as const,
          from: wish.to,
          to: elsewhere,
          because: verdict.reason,
        });
  return hopeless(wish, reason);
}

/** The request bars all other copies, so it lasts only while the promotion of the target can proceed. */
function judgeSwitchover(
  move: GrantedMove,
  actions: readonly PlannedAction[],
): WishDone | undefined {
  const { wish, unit, node } = move;
  const instances = unit.parts.flatMap((part) => part.instances);
  const promotion = actions.find(
    (it) =>
      it.action === 'promote' &&
      it.node === wish.to &&
      instances.some(({ id }) => id === it.instance),
  );
  if (promotion !== undefined) return promotion.blockedBy && hopeless(wish, promotion.blockedBy);
  return instances.some(({ locals }) => localAt(locals, node).isPromoted)
    ? { id: wish.id, fulfilled: true, reason: undefined }
    : hopeless(wish, unableTarget(move, 'the rules do not allow its promotion now'));
}

function judgeRestart(
  verdicts: readonly Verdict[],
  wish: Extract<Wish, { readonly kind: 'restart' }>,
  span: Span,
): WishDone | undefined {
  const instances = span.unit.parts.slice(span.from, span.to + 1).flatMap((part) => part.instances);
  let cause: Reason | undefined;
  let isAnyWanted = false;
  for (const instance of instances) {
    const verdict = verdicts[instance.index];
    if (verdict === undefined) continue;
    if (verdict.frozen !== undefined || verdict.node === undefined) {
      cause ??= verdict.frozen ?? verdict.reason;
      continue;
    }
    isAnyWanted = true;
    const local = localAt(instance.locals, verdict.node);
    if (!isUp(local) || (local.assignment ?? 0) <= wish.afterOrder) return undefined;
  }
  if (isAnyWanted) return { id: wish.id, fulfilled: true, reason: undefined };
  return hopeless(wish, cause);
}

function hopeless(wish: Wish, reason: Reason | undefined): WishDone {
  return { id: wish.id, fulfilled: false, reason };
}
