import { addMs, earliest, type Instant, latest, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { EVICTION_LEVEL } from '../../../model/levels.ts';
import type { Eviction } from '../../../model/nodes/eviction.ts';
import { isOwnFault } from '../../../model/nodes/progress.ts';
import { type NodeContext, peerView, progressOf } from '../context.ts';
import { CONFIRM_MS } from '../leader/evictions.ts';
import { Heirs } from '../leader/heirs.ts';
import { STEADY_MS } from '../leader/troubles.ts';
import type { Outages } from './outages.ts';

/** Why this node fences the other voter, which it still hears. */
export interface Stuck {
  readonly eviction: Eviction;
  /** The other node may find the same about this one. */
  readonly isMutual: boolean;
  /** Since when a report or a client waits. Undefined: the agents of the peer have died for too long already. */
  readonly waitsSince: Instant | undefined;
}

/**
 * R20 for two voters, which commit nothing without each other. The one to be fenced is the node whose disk or agent fails.
 * A stream fails for both alike: then it is the node whose report waits.
 */
export class StuckPeer {
  readonly #heirs = new Heirs();
  readonly #outages: Outages;
  /** Since when the peer is to blame. */
  #since: Instant | undefined;
  #ownFaultAt: Instant | undefined;
  /** When the answer may change by time alone. */
  lookAt: Instant | undefined;

  constructor(outages: Outages) {
    this.#outages = outages;
  }

  /** This node has recently had a fault of its disk or agent. It could not continue alone, and the peer may share the fault. */
  isUnsteady(now: Instant): boolean {
    return this.#ownFaultAt !== undefined && msBetween(this.#ownFaultAt, now) < STEADY_MS;
  }

  look(peer: NodeId | undefined, context: NodeContext): Stuck | undefined {
    const { now, state, self } = context;
    this.lookAt = undefined;
    if (isOwnFault(progressOf(context, self)?.behind)) this.#ownFaultAt = now;
    const mayJudge = peer !== undefined && state.level >= EVICTION_LEVEL && !this.isUnsteady(now);
    const found = mayJudge
      ? suspicion(peer, this.#outages.since(peer, context), context)
      : undefined;
    this.#since = found && (this.#since ?? now);
    if (peer === undefined || found === undefined || this.#since === undefined) return undefined;
    const graceMs = state.config?.options.agentGraceMs ?? 0;
    const waitedAt = found.waitsSince === undefined ? now : addMs(found.waitsSince, graceMs);
    const at = latest(waitedAt, addMs(this.#since, CONFIRM_MS));
    if (now < at) this.lookAt = at;
    return now >= at && this.#heirs.lackingFor(peer, context).length === 0 ? found : undefined;
  }
}

function suspicion(
  peer: NodeId,
  outageSince: Instant | undefined,
  context: NodeContext,
): Stuck | undefined {
  const seen = peerView(context, peer);
  const own = progressOf(context, context.self);
  if (own === undefined || seen?.heard !== true || seen.progress === undefined) return undefined;
  const { behind: cause, waitingSince } = seen.progress;
  if (cause === undefined || !isOwnFault(cause)) {
    if (waitingSince === undefined || ![cause, own.behind].includes('stream')) return undefined;
    const isMutual = own.waitingSince !== undefined;
    return { eviction: { cause: 'stream', waited: 'report' }, isMutual, waitsSince: waitingSince };
  }
  if (!seen.agent && cause !== 'agent-down') {
    return { eviction: { cause, waited: 'agent' }, isMutual: false, waitsSince: undefined };
  }
  const waitsSince = earliest(waitingSince, own.waitingSince, outageSince);
  if (waitsSince === undefined) return undefined;
  const waited = waitsSince === outageSince ? 'clients' : 'report';
  return { eviction: { cause, waited }, isMutual: false, waitsSince };
}
