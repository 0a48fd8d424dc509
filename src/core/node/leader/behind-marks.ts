import { Basis } from '../../../base/basis.ts';
import { addMs, earliest, type Instant, latest } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { BEHIND_LEVEL } from '../../../model/levels.ts';
import { type BehindCause, isOwnFault } from '../../../model/nodes/progress.ts';
import type { Plan } from '../../../model/plan.ts';
import type { MemberStatus } from '../../../model/status.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { later, type NodeContext } from '../context.ts';
import type { Applied, NodePart } from '../node-part.ts';
import { snapshotNow } from './planning.ts';
import { STEADY_MS, type Trouble, type Troubles, unheardAt } from './troubles.ts';

/** A statement must last this long: other nodes may follow with the same fault, or leadership may move first. */
export const MARK_AFTER_MS = 1000;
/** A node that is marked again within this time keeps the mark twice as long as before, up to a limit. */
const RELAPSE_MS = 600_000;
const HOLD_MAX_MS = 16 * STEADY_MS;
/** Time until the next attempt, if no mark may be set now. */
const RETRY_MS = 500;

/** How long a member must work before its mark ends. */
interface Hold {
  readonly ms: number;
  /** By the clock of the log, because each start applies its entries again. */
  readonly markedMs: number;
}

/**
 * The leader writes into the log which members are behind, so that the scheduler and the choice of voters avoid them, and all
 * nodes give the same reasons (docs/dev/adr/0105). The mark comes quickly and ends slowly.
 */
export class BehindMarks implements NodePart {
  readonly #troubles: Troubles;
  readonly #basis = new Basis();
  readonly #holds = new Map<NodeId, Hold>();
  /** Whether the scheduler needs each marked member, for the state with this index. */
  #needed = { changed: -1, nodes: new Map<NodeId, boolean>() };
  /** Index of this leader's last command, until it is applied. */
  #underWay: number | undefined;
  #lookAt: Instant | undefined;

  constructor(troubles: Troubles) {
    this.#troubles = troubles;
  }

  deadline(): Instant | undefined {
    return this.#lookAt;
  }

  roleChanged(): void {
    this.#underWay = undefined;
    this.#basis.forget();
  }

  applied({ entry, done }: Applied): void {
    if (entry.index >= (this.#underWay ?? 0)) this.#underWay = undefined;
    if (done?.command.kind === 'cleanup' && done.command.resource === undefined) {
      this.#forgive(done.command.node);
    }
    if (done?.command.kind !== 'behind' || done.outcome.kind !== 'applied') return;
    const { node, cause, atMs } = done.command;
    if (cause === undefined) return;
    const last = this.#holds.get(node);
    const isRelapse =
      last !== undefined && last.ms > 0 && Math.abs(atMs - last.markedMs) < RELAPSE_MS;
    const ms = isRelapse ? Math.min(2 * last.ms, HOLD_MAX_MS) : STEADY_MS;
    this.#holds.set(node, { ms, markedMs: atMs });
  }

  advance(context: NodeContext): void {
    const { state, view, now, isLeading } = context;
    const isDue = this.#lookAt !== undefined && this.#lookAt <= now;
    if (!this.#basis.isNew(view, state.changed, isLeading, this.#underWay) && !isDue) return;
    this.#lookAt = undefined;
    if (!isLeading || state.level < BEHIND_LEVEL || this.#underWay !== undefined) return;
    for (const member of state.members()) {
      if (member.presence !== 'joined') continue;
      const trouble = this.#troubles.of(member.node);
      const lasts = trouble !== undefined && trouble.endedAt === undefined;
      if (lasts && member.behind === undefined) this.#mark(member, trouble, context);
      if (!lasts && member.behind !== undefined) this.#clear(member, trouble, context);
    }
  }

  /** The operator who cleans a node up has repaired it: its mark ends as soon as it works. Undefined: all nodes. */
  #forgive(asked: NodeId | undefined): void {
    for (const [node, hold] of this.#holds) {
      if (asked === undefined || asked === node) this.#holds.set(node, { ...hold, ms: 0 });
    }
  }

  #mark(member: MemberStatus, trouble: Trouble, context: NodeContext): void {
    if (member.node === context.self) return;
    const { cause, since } = trouble;
    const statedAt =
      cause === undefined ? unheardAt(trouble, context) : addMs(since, MARK_AFTER_MS);
    // Until then the member may still speak of the former leader.
    const at = isOwnFault(cause) ? statedAt : latest(statedAt, this.#troubles.knownAt);
    if (!this.#hasCome(at, context)) return;
    if (this.#troubles.areMostBehind(context)) this.#hasCome(later(context, RETRY_MS), context);
    else this.#append(member, cause ?? 'leader-stream', context);
  }

  #clear(member: MemberStatus, trouble: Trouble | undefined, context: NodeContext): void {
    const holdMs = this.#holds.get(member.node)?.ms ?? STEADY_MS;
    const at = addMs(trouble?.endedAt ?? this.#troubles.keptSince, holdMs);
    if (this.#hasCome(at, context) || this.#isNeeded(member.node, context)) {
      this.#append(member, undefined, context);
    }
  }

  /** A node that works at present, however unsteadily, is better than none. */
  #isNeeded(node: NodeId, context: NodeContext): boolean {
    const { changed } = context.state;
    if (this.#needed.changed !== changed) this.#needed = { changed, nodes: new Map() };
    const isNeeded = this.#needed.nodes.get(node) ?? servesMoreWith(node, context);
    this.#needed.nodes.set(node, isNeeded);
    return isNeeded;
  }

  /** Otherwise this part looks again at that time. */
  #hasCome(at: Instant, { now }: NodeContext): boolean {
    if (at > now) this.#lookAt = earliest(this.#lookAt, at);
    return at <= now;
  }

  #append(member: MemberStatus, cause: BehindCause | undefined, context: NodeContext): void {
    const { node, incarnation } = member;
    const index = context.append({ kind: 'behind', node, incarnation, cause });
    if (index === undefined) this.#hasCome(later(context, RETRY_MS), context);
    else this.#underWay = index;
  }
}

/** Whether a resource would run, or have a promoted copy, only if this node had no mark. */
function servesMoreWith(node: NodeId, context: NodeContext): boolean {
  const snapshot = snapshotNow(context);
  if (snapshot === undefined) return false;
  const members = snapshot.status.members.map((member) =>
    member.node === node ? { ...member, behind: undefined } : member,
  );
  const served = servicesOf(schedule(snapshot));
  const open = schedule({ ...snapshot, status: { ...snapshot.status, members } });
  return !servicesOf(open).isSubsetOf(served);
}

function servicesOf({ assignments }: Plan): ReadonlySet<string> {
  const placed = assignments.filter(({ node }) => node !== undefined);
  return new Set(
    placed.flatMap(({ resource, role }) =>
      role === undefined ? [resource] : [resource, `${resource} ${role}`],
    ),
  );
}
