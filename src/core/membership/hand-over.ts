import { addMs, type Instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { HeartTiming } from './heart-protocol.ts';
import { never } from './never.ts';

/** How long to wait for a longer lease, and how long that lease must be. */
interface HandOverTerms {
  /** The wait ends after this time. */
  readonly patienceMs: number;
  /** The share of Dmax that the lease must still last. */
  readonly share: number;
  /** After the wait, a lease with less than this share is left to end first, unless that takes another Dmax. */
  readonly leastShare: number;
}

/** A heart is held up while its agent ends, and could not stop anything if the lease ended then. */
const restartTerms: HandOverTerms = { patienceMs: 2000, share: 1, leastShare: 0.4 };
/**
 * Several interfaces go down one after the other, each with a notice of its own. The last notices come when no path
 * is left, and must not make the outage longer.
 */
export const outageTerms: HandOverTerms = { patienceMs: 500, share: 0.8, leastShare: 0 };
/** Clocks and the unit of packets (µs) lead to rounding. */
const grainMs = 1;

/** What the lease guard of this node reports at the end of a step. */
export interface HandOverSight {
  /** Undefined without a valid lease. */
  readonly leaseUntil: Instant | undefined;
  /** Something is being stopped, which needs this process. */
  readonly isClosing: boolean;
}

/**
 * Before a heart ends for a restart, and before the host takes its network down for a moment, a majority of the
 * voters grants the longest lease that they may: Dmax (docs/dev/model, "An announced restart"). So a slow start of
 * the next heart, or of the network, on a busy host does not interrupt any service. The price: if the node dies in
 * the meantime, it is declared lost only after Dmax.
 */
export class HandOver {
  readonly #terms: HandOverTerms;
  #askedAt: Instant | undefined;
  #isOver = false;
  /** Set once the wait is over and the lease is too short. */
  #extraMs: number | undefined;
  /** Then the end of the stop is awaited, and no time. */
  #isClosing = false;
  readonly #answered = new Set<NodeId>();

  constructor(terms: HandOverTerms = restartTerms) {
    this.#terms = terms;
  }

  begin(now: Instant): void {
    this.#askedAt ??= now;
  }

  get isUnderWay(): boolean {
    return this.#askedAt !== undefined;
  }

  /** This voter has granted a node the longest lease since `begin`, or refused it one. */
  answered(node: NodeId): void {
    this.#answered.add(node);
  }

  hasAnswered(node: NodeId): boolean {
    return this.#answered.has(node);
  }

  /** When the process may end with the lease that it has. */
  due(): Instant {
    if (this.#askedAt === undefined || this.#isOver || this.#isClosing) return never;
    return addMs(this.#askedAt, this.#terms.patienceMs + (this.#extraMs ?? 0));
  }

  /**
   * Whether the process may end now; true only once. `isNeeded`: another node still waits for its longer lease.
   */
  completes(
    sight: HandOverSight,
    timing: HeartTiming | undefined,
    now: Instant,
    isNeeded = false,
  ): boolean {
    this.#isClosing = sight.isClosing;
    if (this.#askedAt === undefined || this.#isOver || this.#isClosing) return false;
    const isLate = now >= addMs(this.#askedAt, this.#terms.patienceMs);
    if (isNeeded && !isLate) return false;
    const { detectMaxMs = 0 } = timing ?? {};
    const { leaseUntil } = sight;
    const neededMs = detectMaxMs * this.#terms.share - grainMs;
    const isLong = leaseUntil === undefined || leaseUntil >= addMs(this.#askedAt, neededMs);
    const isShort =
      leaseUntil !== undefined && leaseUntil < addMs(now, detectMaxMs * this.#terms.leastShare);
    if (isLate && isShort) this.#extraMs ??= detectMaxMs;
    this.#isOver = isLate ? !isShort || now >= this.due() : isLong;
    return this.#isOver;
  }
}

/**
 * The round-trip time that a heartbeat states to ask for Dmax. Voters of every version adapt their grant to it (`Grant`),
 * so half of Dmax asks for all of it.
 */
export function longestRoundTripMs(timing: HeartTiming): number {
  return timing.detectMaxMs / 2;
}
