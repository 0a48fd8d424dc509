import { type Instant, msBetween } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { NodeId } from '../../../model/ids.ts';
import { type NodeContext, peerView } from '../context.ts';
import { aged } from '../log/pending-proposals.ts';
import { CLOCK_STEP_MS } from './cluster-clock.ts';

/** R16: by this share of the time two clocks may run apart. */
const DRIFT = 0.002;
/** Shorter delays are usual, and not worth a place in the log. */
const NOTABLE_MS = 20;
/** The number of equally quick messages that shows that they had no delay. TCP sends again after fixed times, so late ones may agree too. */
const ALIKE_NEEDED = { clean: 2, lossy: 4 } as const;
/** The heartbeats of a path that has been up for a shorter time may all have arrived by chance. */
const NEW_PATH_MS = 5000;
/** TCP waits at least this long before it sends a packet again. */
const RESEND_MS = 200;

/** When a message was sent, by the monotonic clock of its sender. `clock` is another one after each boot. */
export interface Sent {
  readonly clock: number;
  readonly at: Instant;
  /** The same by the wall clock. Older programs do not send it. */
  readonly wallMs?: number;
}

/** When a message has arrived. */
interface Arrival extends Pick<NodeContext, 'now' | 'wallMs'> {
  /** No path to its sender was free of loss. */
  readonly isLossy: boolean;
  /** No path has been up for long enough to show its loss. */
  readonly isNew: boolean;
}

/** That of a message from this node in the present step. */
export function arrivalFrom(node: NodeId, context: NodeContext): Arrival {
  const links = peerView(context, node)?.links ?? [];
  const isLossy = links.length > 0 && links.every(({ lossPercent }) => lossPercent > 0);
  const isNew = links.every(({ up, forMs }) => !up || forMs < NEW_PATH_MS);
  return { now: context.now, wallMs: context.wallMs, isLossy, isNew };
}

interface Quickest {
  readonly clock: number;
  /** Arrival minus sending, each by its own clock. */
  readonly offsetMs: number;
  readonly at: Instant;
  /** When the last message was sent. */
  readonly sentAt: Instant;
  /** The number of messages that were that quick. */
  readonly alike: number;
  /** That number was high enough. */
  readonly isConfirmed: boolean;
}

/**
 * How much longer a message has taken than the quickest recent one of its sender: in a stream that loses packets, or
 * waiting for a stalled agent. Without this, the history would date a report by its arrival.
 *
 * After a start all messages so far may have been slow. Until some agree, the wall clocks show the delay.
 */
export class TransitTimes {
  readonly #quickest = new Map<NodeId, Quickest>();

  /** Takes note of a message, and returns its delay in ms. */
  delayOf(from: NodeId, sent: Sent | undefined, { now, wallMs, isLossy, isNew }: Arrival): number {
    if (sent === undefined) return 0;
    const seenMs = msBetween(sent.at, now);
    const known = this.#quickest.get(from);
    const isKnown = known?.clock === sent.clock;
    const formerMs = isKnown
      ? known.offsetMs + DRIFT * msBetween(known.at, now)
      : Number.POSITIVE_INFINITY;
    const offsetMs = Math.min(seenMs, formerMs);
    // Messages that are sent together have the same delay.
    const isApart = isKnown && sent.at !== known.sentAt;
    const isAlike = isApart && Math.abs(seenMs - formerMs) < NOTABLE_MS;
    const isQuicker = !isKnown || seenMs <= formerMs - NOTABLE_MS;
    const alike = isQuicker ? 1 : known.alike + (isAlike ? 1 : 0);
    const wasSentAgain = isNew && seenMs - offsetMs >= RESEND_MS;
    const isEnough = alike >= ALIKE_NEEDED[isLossy || wasSentAgain ? 'lossy' : 'clean'];
    const isConfirmed = !isQuicker && isEnough && (known.isConfirmed || isAlike);
    this.#quickest.set(from, {
      clock: sent.clock,
      offsetMs,
      at: now,
      sentAt: sent.at,
      alike,
      isConfirmed,
    });
    const byWallMs = isConfirmed ? 0 : wallMs - (sent.wallMs ?? wallMs);
    return Math.round(Math.max(seenMs - offsetMs, byWallMs < CLOCK_STEP_MS ? byWallMs : 0));
  }

  /** A proposal with the age that it has at its arrival. */
  arrived(from: NodeId, command: Command, sent: Sent | undefined, context: NodeContext): Command {
    const foundMs = this.delayOf(from, sent, arrivalFrom(from, context));
    const delayMs = Math.min(foundMs, longestDelayMs(command, context));
    return delayMs >= NOTABLE_MS ? aged(command, delayMs) : command;
  }
}

/** An operation cannot begin before its order, even if the wall clocks of two nodes suggest that. */
function longestDelayMs(command: Command, { state, wallMs }: NodeContext): number {
  const order = command.kind === 'result' ? state.order(command.order) : undefined;
  if (command.kind !== 'result' || order === undefined) return Number.POSITIVE_INFINITY;
  return Math.round(wallMs - order.atMs - command.durationMs - (command.agoMs ?? 0));
}
