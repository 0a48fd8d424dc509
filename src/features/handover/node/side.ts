import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import { BUSY_LOOK_MS, isLogDelayed } from '../../../core/node/overload.ts';
import type { Texts } from '../../../model/kinds/parameters.ts';
import { BUSY_MAX_MS } from '../../../model/nodes/progress.ts';
import type { HandedAddress } from '../model/handed-addresses.ts';
import type { Duty } from '../model/protocol.ts';
import type { Whereabouts } from './whereabouts.ts';

/** The time for the host and the log to get ready. After it the move goes on without a handover. */
const READY_MS = 2000;
/** A move that has had no order for this long is over. */
const IDLE_MS = 2000;

export interface SideIds {
  /** The order with which it has begun. The stop of a server begins one side for each of its addresses. */
  readonly id: number;
  /** The number of its duty, which no other side of this agent has. */
  readonly dutyId: number;
}

/** The part of this node in one move of one address. */
export abstract class Side implements SideIds {
  readonly id: number;
  readonly dutyId: number;
  readonly address: HandedAddress;
  /** The MAC address of this node, once the host has the duty. */
  mac: string | undefined;
  /** The orders of this node that must not begin yet. */
  waiting: readonly number[] = [];
  isOver = false;
  deadline: Instant | undefined;
  protected readonly since: Instant;
  readonly #parameters: Texts;
  #idleSince: Instant | undefined;

  constructor({ id, dutyId }: SideIds, address: HandedAddress, parameters: Texts, now: Instant) {
    this.id = id;
    this.dutyId = dutyId;
    this.address = address;
    this.#parameters = parameters;
    this.since = now;
  }

  /** Undefined: the host has nothing to do at present. */
  abstract get duty(): Duty | undefined;

  /** Sets `waiting`, `isOver` and `deadline`. */
  follow(seen: Whereabouts, context: NodeContext): void {
    this.deadline = undefined;
    this.waiting = [];
    this.isOver ||= !this.goesOn(seen, context);
  }

  protected abstract goesOn(seen: Whereabouts, context: NodeContext): boolean;

  protected get about(): Pick<Duty, 'id' | 'resource' | 'parameters'> {
    return { id: this.dutyId, resource: this.address.resource, parameters: this.#parameters };
  }

  /** Whether that time has passed. If not, `deadline` includes it. */
  protected hasPassed(at: Instant, now: Instant): boolean {
    if (now < at) this.deadline = earliest(this.deadline, at);
    return now >= at;
  }

  protected isReadyTooLate(context: NodeContext): boolean {
    return this.hasWaited(this.since, READY_MS, context);
  }

  /** A busy cluster gets more time, because a move without its handover breaks connections. */
  protected hasWaited(since: Instant, limitMs: number, context: NodeContext): boolean {
    const { now } = context;
    if (!this.hasPassed(addMs(since, limitMs), now)) return false;
    if (msBetween(since, now) >= BUSY_MAX_MS || !isLogDelayed(context)) return true;
    return this.hasPassed(addMs(now, BUSY_LOOK_MS), now);
  }

  protected isAbandoned(isIdle: boolean, context: NodeContext): boolean {
    const { now } = context;
    this.#idleSince = isIdle ? (this.#idleSince ?? now) : undefined;
    return this.#idleSince !== undefined && this.hasWaited(this.#idleSince, IDLE_MS, context);
  }
}
