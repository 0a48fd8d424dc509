import { Basis } from '../../../base/basis.ts';
import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { type BehindCause, isOwnFault } from '../../../model/nodes/progress.ts';
import { isHeard, later, type NodeContext, peerView, progressOf } from '../context.ts';
import type { NodePart } from '../node-part.ts';

/** A node counts as steady when it has had no trouble for this long. */
export const STEADY_MS = 10_000;
/** By this time after `detect.max`, a dead node is lost, and the leader has made way for a voter that hears a living one. */
const UNHEARD_MS = 3000;
/** After a change of the leader, the members have asked the new one and stated the result within this time. */
const NEW_LEADER_MS = 2000;

/** A node that is heard again after a partition has its streams to all voters within this time. */
const CONNECT_MS = 4000;

/** A time in which a member was behind, or was not heard. */
export interface Trouble {
  /** Undefined: it is not heard. */
  readonly cause: BehindCause | undefined;
  /** In the future while the node still has time to connect. */
  readonly since: Instant;
  /** Undefined: it lasts. */
  readonly endedAt: Instant | undefined;
}

/**
 * The last trouble of each node, by the statements in its heartbeats. All voters keep this record, so that a new leader
 * knows it too.
 */
export class Troubles implements NodePart {
  readonly #basis = new Basis();
  #last: ReadonlyMap<NodeId, Trouble> = new Map();
  #keptSince: Instant;
  #knownAt: Instant;

  constructor(now: Instant) {
    this.#keptSince = now;
    this.#knownAt = now;
  }

  /** The record has no gap since then. */
  get keptSince(): Instant {
    return this.#keptSince;
  }

  /** From then on, statements about the leader mean the present one. */
  get knownAt(): Instant {
    return this.#knownAt;
  }

  roleChanged(_role: unknown, context: NodeContext): void {
    this.#knownAt = later(context, NEW_LEADER_MS);
  }

  advance(context: NodeContext): void {
    const { view, state, raft, self, now } = context;
    const { voters } = raft.configurationStatus().configuration;
    const members = voters.includes(self) && view !== undefined ? state.members() : undefined;
    if (members === undefined) this.#keptSince = now;
    if (!this.#basis.isNew(view, members)) return;
    const next = new Map<NodeId, Trouble>();
    for (const { node, presence } of members ?? []) {
      const last = this.#last.get(node);
      const lasting = last?.endedAt === undefined ? last : undefined;
      const heard = isHeard(context, node) && presence === 'joined';
      const cause = heard ? progressOf(context, node)?.behind : undefined;
      if (!heard || cause !== undefined) {
        // The silence of a member counts from its join.
        const goesOn = presence === 'joined' && heard === (lasting?.cause !== undefined);
        const since = (goesOn ? lasting?.since : undefined) ?? beginOf(node, cause, context);
        next.set(node, { cause, since, endedAt: undefined });
      } else if (last !== undefined) {
        next.set(node, { ...last, endedAt: last.endedAt ?? now });
      }
    }
    this.#last = next;
  }

  /** Undefined: it has had none since `keptSince`. */
  of(node: NodeId): Trouble | undefined {
    return this.#last.get(node);
  }

  /** Whether it neither states that it is behind, nor has recently been so by its own fault. */
  isSteady(node: NodeId, now: Instant): boolean {
    const { cause, endedAt } = this.#last.get(node) ?? {};
    if (endedAt === undefined) return cause === undefined;
    return !isOwnFault(cause) || msBetween(endedAt, now) >= STEADY_MS;
  }

  /** Then the fault is that of the whole cluster, such as a firewall or a busy storage system, and no node is to blame. */
  areMostBehind({ state, now }: NodeContext): boolean {
    const joined = state.members().filter(({ presence }) => presence === 'joined');
    return joined.filter(({ node }) => !this.isSteady(node, now)).length * 2 > joined.length;
  }
}

function beginOf(node: NodeId, cause: BehindCause | undefined, context: NodeContext): Instant {
  if (cause === undefined || isOwnFault(cause)) return context.now;
  const heardMs = peerView(context, node)?.forMs ?? CONNECT_MS;
  return later(context, Math.max(0, CONNECT_MS - heardMs));
}

/** When a member that the leader does not hear must be one that keeps its lease by other voters. */
export function unheardAt({ since }: Trouble, { state }: NodeContext): Instant {
  return addMs(since, (state.config?.options.detectMaxMs ?? 0) + UNHEARD_MS);
}
