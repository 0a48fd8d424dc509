import { addMs, type Instant, latest } from '../../../base/instant.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { Texts } from '../../../model/kinds/parameters.ts';
import { DRAIN_FIRST_LEVEL } from '../../../model/levels.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { HandedAddress } from '../model/handed-addresses.ts';
import { type Duty, quietMsOf } from '../model/protocol.ts';
import type { Handover } from '../model.ts';
import { handoverKey, handovers } from '../state.ts';
import { Side, type SideIds } from './side.ts';
import type { Whereabouts } from './whereabouts.ts';

/** A shutdown waits for 230 s, and the stops need some of that. */
const SHUTDOWN_DRAIN_MS = 150_000;
/** The last segments of a connection arrive after it has left the count. */
const LINGER_MS = 200;
/** A server that has ended may leave its last answers in the kernel. */
const FLUSH_MS = 1000;

/** At the limit of a drain, the leader gets this time to order the stop of the server. After a plain move no such order comes. */
const ORDER_MS = 750;

/** This node gives an address away. */
export abstract class Departure extends Side {
  /** Its remaining connections are reset when it is over. */
  resets = false;
  protected readonly until: Instant;
  protected round = 0;
  protected successor: MemberStatus | undefined;
  protected isLate: true | undefined;
  /** As in `DRAIN_FIRST_LEVEL`. */
  protected readonly drainsFirst: boolean;
  readonly #untilMs: number;
  #count: { readonly round: number; readonly left: number } | undefined;
  #wasLogged = false;

  constructor(ids: SideIds, address: HandedAddress, parameters: Texts, context: NodeContext) {
    super(ids, address, parameters, context.now);
    const isLeaving = context.state.leaving.includes(context.self);
    const drainMs = isLeaving ? Math.min(address.drainMs, SHUTDOWN_DRAIN_MS) : address.drainMs;
    this.until = addMs(context.now, drainMs);
    this.#untilMs = context.wallMs + drainMs;
    this.drainsFirst = context.state.level >= DRAIN_FIRST_LEVEL;
  }

  /** Number of the connections that it has cut off, or has stopped waiting for. */
  cut: number | undefined;
  /** Why it has cut them off before the limit. */
  cause: string | undefined;

  /** The packets of its connections do not arrive, so their clients would hang until the limit. */
  blocked(): void {
    const next = this.successor?.node ?? 'the next node';
    this.cause = `their packets get lost between ${next} and the previous owner. A switch or hypervisor may check source addresses; then set drain: 0s`;
    [this.cut, this.resets, this.isOver] = [this.left, true, true];
  }

  counted(round: number, left: number): void {
    this.#count = { round, left };
  }

  /** What the log must say; undefined: the host is not ready. */
  record({ self: node, incarnation }: NodeContext): Handover | undefined {
    const { id: order, address, mac } = this;
    if (mac === undefined) return undefined;
    const { resource, mode } = address;
    const progress = {
      left: this.left,
      hasArrived: this.successor && (true as const),
      isLate: this.isLate,
    };
    return { resource, node, incarnation, order, mode, mac, untilMs: this.#untilMs, ...progress };
  }

  protected get left(): number | undefined {
    return this.#count?.left;
  }

  protected get isEmpty(): boolean {
    return this.#count?.left === 0 && this.#count.round >= this.round;
  }

  protected get isLogged(): boolean {
    return this.#wasLogged;
  }

  protected goesOn(seen: Whereabouts, context: NodeContext): boolean {
    const { state, self: node } = context;
    const key = handoverKey({ resource: this.address.resource, node });
    const isLogged = state.sections.of(handovers).get(key)?.order === this.id;
    // The new owner ends a handover that it cannot serve.
    if (this.#wasLogged && !isLogged) {
      this.resets = seen.holder !== undefined;
      return false;
    }
    this.#wasLogged = isLogged;
    if (!isLogged && this.isReadyTooLate(context)) return false;
    return this.drains(seen, context);
  }

  protected abstract drains(seen: Whereabouts, context: NodeContext): boolean;
}

/** The server also runs on the next node. This one serves its connections without the address, and stops its server after them. */
export class Drain extends Departure {
  #emptySince: Instant | undefined;
  #isStopping = false;

  /** The successor's own connections cannot be passed on: its kernel takes their packets for local ones. */
  get duty(): Duty {
    const ignored = this.successor?.addresses.map(({ host }) => host) ?? [];
    return { ...this.about, kind: 'keep', ignored, round: this.round, isProbed: this.drainsFirst };
  }

  protected drains(seen: Whereabouts, context: NodeContext): boolean {
    const { state, now } = context;
    const { own, holder, stop, start, serverStops, isBusyElsewhere } = seen;
    if (own !== undefined && stop?.id !== this.id) return false;
    if (holder !== undefined && holder.node !== this.successor?.node) {
      this.successor = state.member(holder.node);
      this.round += 1;
    }
    // The failover may need this node, with its server.
    const isLost = this.successor && state.member(this.successor.node)?.presence !== 'joined';
    const isIdle = (holder ?? stop ?? start) === undefined && !isBusyElsewhere;
    if (isLost && isIdle && seen.others.length === 0) return false;
    if (this.isAbandoned(isIdle, context)) {
      // No node has the address, so no other one would reset these clients.
      this.resets = !isLost;
      return false;
    }
    // New clients arrive here until the successor has announced the address.
    if (this.successor !== undefined && this.isEmpty) this.#emptySince ??= now;
    if (this.#emptySince !== undefined)
      return !this.hasPassed(addMs(this.#emptySince, LINGER_MS), now);
    if (this.hasPassed(this.until, now) && stop === undefined) {
      // A graceful stop closes idle connections properly, so it comes before the reset.
      if (!this.#isStopping) this.cut = this.left;
      this.resets = true;
      if (this.drainsFirst) this.isLate = true;
      this.#isStopping ||= serverStops.length > 0;
      if (this.#isStopping || !this.drainsFirst) return serverStops.length > 0;
      return !this.hasWaited(this.until, ORDER_MS, context);
    }
    this.waiting = [...(stop && !this.isLogged ? [stop] : []), ...serverStops].map(({ id }) => id);
    return true;
  }
}

/** The server runs only once. New clients wait, and each stop waits for the requests in progress. */
export class Closing extends Departure {
  #isHere = true;
  #roundSince: Instant = this.since;

  get duty(): Duty | undefined {
    if (!this.#isHere) return undefined;
    const quietMs = quietMsOf(this.address.drainMs);
    return { ...this.about, kind: 'close', quietMs, ignored: [], round: this.round };
  }

  protected drains(seen: Whereabouts, context: NodeContext): boolean {
    const { now } = context;
    const { own, holder, stop, start, serverStops, serverStarts, servers } = seen;
    const isBack = start !== undefined || serverStarts.length > 0;
    if (holder !== undefined || isBack || servers.some(({ failed }) => failed)) return false;
    const stops = [...(stop ? [stop] : []), ...serverStops].map(({ id }) => id);
    if (this.isAbandoned(stops.length === 0 && !seen.isBusyElsewhere, context)) return false;
    this.#isHere = own !== undefined;
    if (Math.max(...stops) > this.round) [this.round, this.#roundSince] = [Math.max(...stops), now];
    if (!this.#isHere || stops.length === 0) return true;
    const until = stop ? latest(this.until, addMs(this.#roundSince, FLUSH_MS)) : this.until;
    const isLate = this.hasPassed(until, now);
    if (isLate && stop !== undefined) this.cut = this.left;
    if (!this.isLogged || !(this.isEmpty || isLate)) this.waiting = stops;
    return true;
  }
}
