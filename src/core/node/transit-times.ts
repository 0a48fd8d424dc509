import { type Instant, msBetween } from '../../base/instant.ts';
import type { Command } from '../../model/command.ts';
import type { NodeId } from '../../model/ids.ts';
import { aged } from './pending-proposals.ts';

/** The feature level from which on messages say when they were sent. */
export const TRANSIT_LEVEL = 12;

/** R16: by this share of the time two clocks may run apart. */
const DRIFT = 0.002;
/** Shorter delays are usual, and not worth a place in the log. */
const NOTABLE_MS = 20;

/** When a message was sent, by the monotonic clock of its sender. `clock` is another one after each boot. */
export interface Sent {
  readonly clock: number;
  readonly at: Instant;
}

interface Quickest {
  readonly clock: number;
  /** Arrival minus sending, each by its own clock. */
  readonly offsetMs: number;
  readonly at: Instant;
}

/**
 * How much longer a message has taken than the quickest recent one of its sender: in a stream that loses packets, or
 * waiting for a stalled agent. Without this, the history would date a report by its arrival.
 */
export class TransitTimes {
  readonly #quickest = new Map<NodeId, Quickest>();

  /** Takes note of a message, and returns its delay in ms. */
  delayOf(from: NodeId, sent: Sent | undefined, now: Instant): number {
    if (sent === undefined) return 0;
    const seenMs = msBetween(sent.at, now);
    const known = this.#quickest.get(from);
    const offsetMs =
      known?.clock === sent.clock
        ? Math.min(seenMs, known.offsetMs + DRIFT * msBetween(known.at, now))
        : seenMs;
    this.#quickest.set(from, { clock: sent.clock, offsetMs, at: now });
    return Math.round(seenMs - offsetMs);
  }

  /** A proposal with the age that it has at its arrival. */
  arrived(from: NodeId, command: Command, sent: Sent | undefined, now: Instant): Command {
    const delayMs = this.delayOf(from, sent, now);
    return delayMs >= NOTABLE_MS ? aged(command, delayMs) : command;
  }
}
