import { addMs, earliest, type Instant, latest } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { holdsOnlyOverlap } from '../../../model/lease/runs-alone.ts';
import { EVICTION_LEVEL, RUNS_LEVEL } from '../../../model/levels.ts';
import { holdsUp } from '../../../model/nodes/behind.ts';
import type { Eviction } from '../../../model/nodes/eviction.ts';
import { isOwnFault, type Progress } from '../../../model/nodes/progress.ts';
import { presentDisruption } from '../../../model/standing/disruption.ts';
import { refusalText } from '../../../model/standing/harm.ts';
import type { MemberStatus, Order } from '../../../model/status.ts';
import { isHeard, isWorker, type NodeContext, progressOf } from '../context.ts';
import type { Outages } from '../members/outages.ts';
import type { Applied, NodePart } from '../node-part.ts';
import { Heirs } from './heirs.ts';
import type { Troubles } from './troubles.ts';

/**
 * A leader must see a member stuck for this long, as the last part of the limit. After a fault of the whole cluster, reports have
 * waited for long, and are about to arrive.
 */
export const CONFIRM_MS = 1000;

/** When this node applied the orders of a decision, and their index in the log. */
interface Ordered {
  readonly index: number;
  readonly at: Instant;
}

/**
 * R20: the leader ends the lease of a member that is behind, once an order, a failure, a client or the arming has waited for it for `agent-grace`
 * (docs/dev/adr/0106). It does not if most nodes are behind, or if a resource of the member could run nowhere else.
 */
export class Evictions implements NodePart {
  readonly #troubles: Pick<Troubles, 'areMostBehind'>;
  readonly #outages: Outages;
  readonly #heirs = new Heirs();
  /** By the number of the decision. Followers keep this too, because they may be the next leader. */
  readonly #ordered = new Map<number, Ordered>();
  #stuckSince: ReadonlyMap<NodeId, Instant> = new Map();
  /** The incarnations that were reported as spared. */
  readonly #spared = new Map<NodeId, number>();
  /** Since when this node has known that the cluster is being armed. */
  #armingSince: Instant | undefined;
  /** The index of the last entry that this part has appended. */
  #appended = 0;
  #lookAt: Instant | undefined;

  constructor(troubles: Pick<Troubles, 'areMostBehind'>, outages: Outages) {
    this.#outages = outages;
    this.#troubles = troubles;
  }

  deadline(): Instant | undefined {
    return this.#lookAt;
  }

  applied({ entry, done }: Applied, context: NodeContext): void {
    if (context.state.orderCount === 0) this.#ordered.clear();
    if (done?.command.kind !== 'order' || isWorker(context)) return;
    if (this.#ordered.size > context.state.orderCount) this.#forgetAnswered(context);
    this.#ordered.set(done.command.decision, { index: entry.index, at: context.now });
  }

  advance(context: NodeContext): void {
    const { state, self, now, isLeading } = context;
    this.#lookAt = undefined;
    const isArming = state.disarmed?.phase === 'ending' && state.level >= RUNS_LEVEL;
    this.#armingSince = isArming ? (this.#armingSince ?? now) : undefined;
    if (!isLeading) this.#appended = 0;
    if (state.index < this.#appended) return;
    const members = isLeading && state.level >= EVICTION_LEVEL ? state.members() : [];
    const marked = members.filter(
      ({ node, presence, behind, evicted }) =>
        presence === 'joined' &&
        evicted === undefined &&
        node !== self &&
        (behind !== undefined || this.#isUrgent(node, context)),
    );
    if (marked.length === 0 && this.#stuckSince.size === 0) return;
    const stuckSince = new Map<NodeId, Instant>();
    for (const member of marked) {
      const eviction = this.#reason(member, context);
      if (eviction === undefined || this.#troubles.areMostBehind(context)) continue;
      const since = this.#stuckSince.get(member.node) ?? now;
      const isDue =
        this.#isUrgent(member.node, context) || this.#hasCome(addMs(since, CONFIRM_MS), context);
      if (isDue && this.#evict(member, eviction, context)) continue;
      stuckSince.set(member.node, since);
    }
    this.#stuckSince = stuckSince;
  }

  /** Clients wait, the member names a fault of its own, and its loss stops only what may overlap: no grace would save anything. */
  #isUrgent(node: NodeId, context: NodeContext): boolean {
    if (this.#outages.since(node, context) === undefined) return false;
    const { config, runs, level } = context.state;
    const isToBlame = isOwnFault(progressOf(context, node)?.behind);
    return isToBlame && config !== undefined && holdsOnlyOverlap(node, runs, config, level);
  }

  /** Undefined: the member works at present, or nothing has waited long enough. */
  #reason(member: MemberStatus, context: NodeContext): Eviction | undefined {
    const progress = isHeard(context, member.node) ? progressOf(context, member.node) : undefined;
    const { config, level, disarmed, newcomers } = context.state;
    if (progress?.behind === undefined || config === undefined) return undefined;
    const isLong = (since: Instant | undefined): boolean =>
      since !== undefined &&
      this.#hasCome(addMs(since, config.options.agentGraceMs - CONFIRM_MS), context);
    if (this.#isUrgent(member.node, context) || isLong(this.#outages.since(member.node, context))) {
      return { cause: progress.behind, waited: 'clients' };
    }
    if (isLong(progress.waitingSince)) return { cause: progress.behind, waited: 'report' };
    if (disarmed?.unarmed.includes(member.node) && isLong(this.#armingSince)) {
      return { cause: progress.behind, waited: 'arming' };
    }
    // The end of the lease would not stop a new resource that something else has started.
    const waits = (order: Order): boolean =>
      !newcomers.has(primitiveOf(order.instance)) &&
      holdsUp(member, order, config, level) &&
      isLong(this.#waitsSince(order, progress, context));
    return [...context.state.orders()].some(waits)
      ? { cause: progress.behind, waited: 'order' }
      : undefined;
  }

  /** Undefined: the member has the order, and may be carrying it out. Its result would wait as a report. */
  #waitsSince(order: Order, progress: Progress, { state, now }: NodeContext): Instant | undefined {
    // The order may have come with a snapshot.
    const ordered = this.#ordered.get(order.decision) ?? { index: state.index, at: now };
    this.#ordered.set(order.decision, ordered);
    if (progress.applied < ordered.index) return ordered.at;
    // An order with notifications continues by later entries of the log.
    return order.untold === undefined ? undefined : latest(ordered.at, progress.ableAt);
  }

  /** Returns whether it has appended the entry. */
  #evict({ node, incarnation }: MemberStatus, eviction: Eviction, context: NodeContext): boolean {
    if (isGuardTaken(context)) return false;
    const harm = this.#heirs.harmOf(node, context);
    if (harm === undefined) {
      const index = context.append({ kind: 'evict', node, incarnation, eviction });
      this.#appended = index ?? this.#appended;
      return index !== undefined;
    }
    if (this.#spared.get(node) !== incarnation) {
      context.emit({
        kind: 'note',
        note: { kind: 'not-evicted', node, refusal: refusalText(harm) },
      });
    }
    this.#spared.set(node, incarnation);
    return false;
  }

  #forgetAnswered({ state }: NodeContext): void {
    const open = new Set([...state.orders()].map(({ decision }) => decision));
    for (const decision of this.#ordered.keys()) {
      if (!open.has(decision)) this.#ordered.delete(decision);
    }
  }

  /** Otherwise this part looks again at that time. */
  #hasCome(at: Instant, { now }: NodeContext): boolean {
    if (at > now) this.#lookAt = earliest(this.#lookAt, at);
    return at <= now;
  }
}

/** Whether another voluntary stop has begun that the table of faults does not show yet (docs/dev/adr/0139). */
function isGuardTaken({ state, raft, wallMs }: NodeContext): boolean {
  if (presentDisruption(state.facts(), wallMs) !== undefined) return true;
  const takers: readonly Command['kind'][] = ['disruption', 'update'];
  return raft
    .entriesAfter(state.index)
    .some((it) => it.kind === 'command' && takers.includes((it.command as Command).kind));
}
