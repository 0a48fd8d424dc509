/** A lost site counts as working until it is found silent, which takes much less than this. */
const MISSED_MS = 30_000;

/**
 * Remembers that a replica had no connection while the primary of another site worked. It then lacks an unknown amount of
 * data, also after that primary is gone. Within one cluster the resource agent knows that.
 */
export class MissedPrimary {
  #since: number | undefined;
  #hasMissed: boolean;

  constructor(hasMissed: boolean = false) {
    this.#hasMissed = hasMissed;
  }

  get hasMissed(): boolean {
    return this.#hasMissed;
  }

  /** Notes a check, and returns whether the replica has missed data. `nowMs` never goes back. */
  checked(isConnected: boolean, hasPrimaryElsewhere: boolean, nowMs: number): boolean {
    this.#since = isConnected || !hasPrimaryElsewhere ? undefined : (this.#since ?? nowMs);
    const isLong = this.#since !== undefined && nowMs - this.#since >= MISSED_MS;
    this.#hasMissed = !isConnected && (this.#hasMissed || isLong);
    return this.#hasMissed;
  }
}
