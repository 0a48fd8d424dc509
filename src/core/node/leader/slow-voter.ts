import { type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { type NodeContext, peerView } from '../context.ts';

/** If two nodes share their storage, the other one has found it slow too within this time. */
const ALONE_SLOW_MS = 12_000;

/** The leader of a pair gives up its vote if only its own disk is slow (docs/dev/adr/0165). */
export class SlowVoter {
  #since: Instant | undefined;
  #lookedAt: Instant | undefined;

  /** This node, if its vote should go to the other one. Call it with each report of the heart. */
  look(context: NodeContext): NodeId | undefined {
    const { self, now } = context;
    const isUnbroken = msBetween(this.#lookedAt ?? now, now) < ALONE_SLOW_MS;
    this.#lookedAt = now;
    this.#since = isAloneSlow(context)
      ? ((isUnbroken ? this.#since : undefined) ?? now)
      : undefined;
    return msBetween(this.#since ?? now, now) >= ALONE_SLOW_MS ? self : undefined;
  }
}

/** A disk that hangs is no case for this: while the vote moves, both disks are needed. */
function isAloneSlow(context: NodeContext): boolean {
  const { state, self, view } = context;
  const own = view?.progress;
  if (!own?.hasSlowDisk || own.behind !== undefined || state.memberCount !== 2) return false;
  const other = state.members().find(({ node }) => node !== self);
  const stated = other && peerView(context, other.node)?.progress;
  return stated !== undefined && !stated.hasSlowDisk && stated.behind === undefined;
}
