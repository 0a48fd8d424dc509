import { addMs, type Instant, instant, latest, msBetween } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import { never } from './never.ts';

/** When a network returns, hosts find each other within this time: the kernel repeats an ARP request once a second. */
const RETURN_MAX_MS = 1500;
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);

/**
 * H6: how long a voter waits with a promise beyond the end of its grants. That only delays a loss, so safety does not
 * depend on it. The silence of another node counts only while this voter runs and hears a majority.
 */
export class VoterPatience {
  /** For each node that runs something costly: the end of the wait that it has asked for, and its length. */
  readonly #waits = new Map<NodeId, { readonly until: Instant; readonly ms: number }>();
  /** Since when this voter hears no majority. */
  #cutOffSince: Instant | undefined;
  /** Since when it hears no other voter. */
  #aloneSince: Instant | undefined;
  /** Until then the other nodes may be returning from the same fault as this one. */
  #returnUntil: Instant = longAgo;

  /** A heartbeat was accepted, or shows that its node needs no patience. */
  asked(node: NodeId, ms: number | undefined, now: Instant): void {
    if (ms === undefined) this.#waits.delete(node);
    else this.#waits.set(node, { until: addMs(now, ms), ms });
  }

  /** This voter hears that many of the other voters. */
  hears(heard: number, others: number, now: Instant): void {
    if (heard === 0 && others > 0) this.#aloneSince ??= now;
    else if (this.#aloneSince !== undefined) {
      // The streams may return before the heartbeats, so a new leader can ask while this voter still hears a minority.
      this.#awaitOthers(msBetween(this.#aloneSince, now), now);
      this.#aloneSince = undefined;
    }
    if (2 * heard < others) this.#cutOffSince ??= now;
    else if (this.#cutOffSince !== undefined) {
      const cutOffMs = msBetween(this.#cutOffSince, now);
      this.#cutOffSince = undefined;
      this.#awaitOthers(cutOffMs, now);
      this.missed(cutOffMs, now);
    }
  }

  #awaitOthers(cutMs: number, now: Instant): void {
    this.#returnUntil = addMs(now, Math.min(RETURN_MAX_MS, 2 * cutMs));
  }

  /** This voter could not have heard any node for this long. */
  missed(forMs: number, now: Instant): void {
    for (const [node, { until, ms }] of this.#waits) {
      const leftMs = Math.min(ms, msBetween(now, until) + forMs);
      if (leftMs > 0) this.#waits.set(node, { until: addMs(now, leftMs), ms });
      else this.#waits.delete(node);
    }
  }

  until(node: NodeId): Instant {
    if (this.#aloneSince !== undefined) return never;
    return latest(this.#returnUntil, this.#waits.get(node)?.until ?? longAgo);
  }
}
