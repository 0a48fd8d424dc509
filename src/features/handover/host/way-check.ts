import type { Socket } from '../../../runtime/kernel/sockets.ts';

/** The way is judged this long after the next node has got the address. By then clients send to that node. */
const JUDGED_MS = 1000;
/** A segment that has arrived within this time has come by way of the next node. */
const RECENT_MS = 700;
/** A client that was silent for longer before the move may be gone, so its silence says nothing about the way. */
const ALIVE_MS = 1000;

/** Finds out whether the packets of a drain get through. One segment that has arrived proves that for good. */
export class WayCheck {
  hasProbe = false;
  #arrivedMs: number | undefined;
  #isProven = false;

  /**
   * Call it with each count since the next node has the address. Idle connections send nothing, so for them the probe decides.
   * @param sockets of the connections that are left. Those behind NAT have none
   */
  isBlocked(sockets: readonly Socket[], nowMs: number): boolean {
    this.#arrivedMs ??= nowMs;
    if (nowMs - this.#arrivedMs < JUDGED_MS) return false;
    this.#isProven ||= sockets.some(({ acknowledgedAgoMs = 0 }) => acknowledgedAgoMs < RECENT_MS);
    const silenceMaxMs = nowMs - this.#arrivedMs + ALIVE_MS;
    const sending = sockets.filter(
      ({ sendQueue, acknowledgedAgoMs = 0 }) => sendQueue > 0 && acknowledgedAgoMs < silenceMaxMs,
    );
    const isStuck = sending.length > 0 && sending.every(({ retransmits = 0 }) => retransmits > 1);
    return !this.#isProven && (!this.hasProbe || isStuck);
  }
}
