import { type Instant, msBetween } from '../../../base/instant.ts';
import type { Signs } from '../model/protocol.ts';

/** Load comes in waves, and a server needs a moment to work off its queue. */
const BUSY_MS = 10_000;

/** The signs of the last check, in which a member that was busy recently still is. */
export class RecentSigns {
  readonly #busyAt = new Map<string, Instant>();
  /** Undefined: the last check has not failed. */
  present: Signs | undefined;

  take(signs: Signs | undefined, now: Instant): void {
    for (const [member, at] of this.#busyAt)
      if (msBetween(at, now) >= BUSY_MS) this.#busyAt.delete(member);
    const entries = Object.entries(signs ?? {});
    for (const [member, sign] of entries) if (sign === 'busy') this.#busyAt.set(member, now);
    const remembered = entries.map(([member, sign]) => [
      member,
      sign === 'idle' && this.#busyAt.has(member) ? 'busy' : sign,
    ]);
    this.present = signs && Object.fromEntries(remembered);
  }
}
