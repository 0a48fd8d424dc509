import { addMs, type Instant, instant, latest } from '../../../base/instant.ts';

/** Number of calls that may follow each other without a pause. */
const BURST = 60;

/**
 * How often a node may call the API for one address. Hetzner Cloud allows a project 3600 requests an hour, DigitalOcean a
 * token 5000. Whatever fails or flaps, a node makes at most 1440 calls an hour after its bursts, for all addresses together.
 */
export class CallPace {
  /** Number of addresses that share the limit. */
  addresses = 1;
  /** The calls so far would have been made by then at the lasting rate. */
  #paidAt: Instant = instant(Number.NEGATIVE_INFINITY);
  #pausedUntil: Instant = instant(Number.NEGATIVE_INFINITY);

  /** Between two comparisons on the node that has the address. */
  get compareMs(): number {
    return Math.max(15_000, 5000 * this.addresses);
  }

  /** The same on the other nodes. */
  get standbyMs(): number {
    return Math.max(600_000, 120_000 * this.addresses);
  }

  /** The earliest time for a call. One that is not urgent leaves half of the burst to a failover. */
  allowedAt(isUrgent: boolean): Instant {
    const burstMs = (isUrgent ? BURST : BURST / 2) * this.#costMs;
    return latest(addMs(this.#paidAt, -burstMs), this.#pausedUntil);
  }

  called(now: Instant): void {
    this.#paidAt = addMs(latest(this.#paidAt, now), this.#costMs);
  }

  /** The last call has not left this host. */
  refund(): void {
    this.#paidAt = addMs(this.#paidAt, -this.#costMs);
  }

  pause(until: Instant): void {
    this.#pausedUntil = latest(this.#pausedUntil, until);
  }

  get #costMs(): number {
    return 2500 * this.addresses;
  }
}
