import { compareText } from '../../base/order.ts';
import type { LinkId, NodeId } from '../../model/ids.ts';
import { betterLink, type LinkCandidate, linksToTry } from './link-choice.ts';
import { counts } from './peer-certificate.ts';
import { type Calls, callsOf } from './stream-calls.ts';
import type { StreamConnection } from './stream-connection.ts';
import type { StreamEnd, StreamLimits, StreamLink, StreamMember } from './stream-contract.ts';

type Self = Pick<StreamMember, 'node' | 'isWorker'>;

/** An outgoing connection attempt. */
export interface Dial {
  readonly link: LinkId;
  readonly cancel: () => void;
}

export interface StreamPeerCallbacks {
  /** Calls an address of the peer. Ends with `dialled`, or with `dialFailed`, but not within this call. */
  readonly dial: (to: StreamLink) => Dial;
  /** Calls `begin` when the processor has time for a handshake. */
  readonly inTurn: (begin: () => void) => void;
  readonly onUp: (link: LinkId) => void;
  readonly onDown: (end: StreamEnd) => void;
}

/** The heart watches the links between a voter and a worker, and a voter has many: their streams are pinged less often. */
const workerPatience = 5;
/** Number of messages that may wait for a stream on demand. */
const waitingMax = 256;
/** A call takes one round trip each for TCP, TLS, `welcome` and `use`. */
const roundTripsOfCall = 4;
/** The time for the answer to a ping in one building, before another link is tried. */
const pongMs = 800;

/**
 * The connections to one peer. Both nodes may call; the one with the smaller name, the *chooser*, says with `use` which
 * connection both use, so that there is no tie to break. Which of them calls first is a matter of `Calls`.
 *
 * A link that goes down ends the stream on it immediately. A move to a better link makes the new connection first,
 * and so does a move away from a link that carries heartbeats and no TCP, or only small packets.
 */
export class StreamPeer {
  readonly node: NodeId;
  readonly #chooser: boolean;
  readonly #limits: StreamLimits;
  readonly #callbacks: StreamPeerCallbacks;
  #member: StreamMember;
  #calls: Calls;
  #isOfWorker: boolean;
  /** Messages for a stream on demand that is not there yet. */
  #waiting: unknown[] = [];
  #usedAtMs = 0;
  readonly #links = new Map<LinkId, LinkCandidate>();
  /** All whose end was not reported yet, the active one too. */
  readonly #connections = new Set<StreamConnection>();
  #active: StreamConnection | undefined;
  /** When the present or last active connection became it. */
  #activatedAtMs = Number.NEGATIVE_INFINITY;
  #dial: Dial | undefined;
  #retry: NodeJS.Timeout | undefined;
  /** Attempts since a stream was there or a link came up. */
  #attempts = 0;
  /** Since when which link is better than the active one. */
  #better: { readonly link: LinkId; readonly sinceMs: number } | undefined;
  /** An active connection between addresses that one of both nodes has given up. */
  #outdated: StreamConnection | undefined;
  #closed = false;

  constructor(
    self: Self,
    member: StreamMember,
    limits: StreamLimits,
    callbacks: StreamPeerCallbacks,
  ) {
    this.node = member.node;
    this.#chooser = compareText(self.node, member.node) < 0;
    this.#calls = callsOf(self, member);
    this.#isOfWorker = (self.isWorker === true) !== (member.isWorker === true);
    this.#member = member;
    this.#limits = limits;
    this.#callbacks = callbacks;
  }

  start(): void {
    this.#retryIn(this.#calls === 'second' ? this.#yieldMs : 0);
  }

  /** False if there is no stream, and none is made for this message. */
  send(message: unknown): boolean {
    this.noteUse();
    if (this.#active !== undefined) return this.#active.send(message);
    if (this.#calls !== 'on-demand' || this.#waiting.length >= waitingMax) return false;
    this.#waiting.push(message);
    if (this.#waiting.length > 1) return true;
    this.#attempts = 0;
    this.start();
    return true;
  }

  /** A message has passed. */
  noteUse(): void {
    if (this.#calls === 'on-demand') this.#usedAtMs = performance.now();
  }

  /** How much longer a call takes than in one building, in ms. */
  get distanceMs(): number {
    const times = [...this.#links.values()].map(({ rttMs }) => rttMs ?? 0);
    return roundTripsOfCall * Math.max(0, ...times);
  }

  /** The time that the chooser's call needs. */
  get #yieldMs(): number {
    return this.#limits.yieldMs + this.distanceMs;
  }

  get active(): StreamConnection | undefined {
    return this.#active;
  }

  /** Whether a connection is still there, in whatever state. */
  get open(): boolean {
    return this.#connections.size > 0;
  }

  /** New addresses, or another certificate: connections that do not fit any more are ended or replaced. */
  update(self: Self, member: StreamMember): void {
    const calls = callsOf(self, member);
    const isStillLate = calls === 'late' && this.#calls === 'late' && this.#retry !== undefined;
    if (calls !== this.#calls) this.#usedAtMs = performance.now();
    this.#calls = calls;
    this.#isOfWorker = (self.isWorker === true) !== (member.isWorker === true);
    const before = this.#member.addresses;
    this.#member = member;
    const isThere = ({ link, host, port }: StreamLink, list: readonly StreamLink[]): boolean =>
      list.some((other) => other.link === link && other.host === host && other.port === port);
    const changed = [
      ...before.filter((address) => !isThere(address, member.addresses)),
      ...member.addresses.filter((address) => !isThere(address, before)),
    ];
    this.outdated(new Set(changed.map(({ link }) => link)));
    for (const connection of [...this.#connections]) {
      if (!counts(connection.fingerprint, member)) connection.cut('removed');
    }
    if (this.#active === undefined && this.#dial === undefined && !isStillLate) this.start();
  }

  /** One end of these links has a new address: the stream moves before the old address is deleted. */
  outdated(links: ReadonlySet<LinkId>): void {
    const active = this.#active;
    if (active !== undefined && links.has(active.link)) this.#outdated = active;
  }

  /** The state of a link to this peer, from the heart. */
  linkState(link: LinkId, up: boolean, rttMs: number | undefined, lossPercent: number): void {
    const before = this.#links.get(link)?.up;
    this.#links.set(link, { link, up, rttMs, lossPercent });
    if (up === before) return;
    if (up) this.#cameUp();
    else this.#wentDown(link);
  }

  /** A call succeeded: the peer accepted this node. */
  dialled(connection: StreamConnection): void {
    this.#dial = undefined;
    this.#attempts = 0;
    this.#connections.add(connection);
    if (!this.#chooser) return; // The peer will say `use`, unless it has a better one.
    const moving = this.#active !== undefined;
    if (moving && this.#better?.link !== connection.link) connection.finish('replaced');
    else this.#choose(connection);
  }

  dialFailed(refused: boolean): void {
    this.#dial = undefined;
    const { retryMinMs, retryMaxMs, refusedRetryMs } = this.#limits;
    const grown = Math.min(retryMaxMs, retryMinMs * 2 ** Math.min(this.#attempts, 16));
    const delay = (refused ? refusedRetryMs : grown) * (0.5 + 0.5 * Math.random());
    this.#attempts += 1;
    if (this.#active !== undefined) return;
    const hasTriedAll = refused || this.#attempts >= this.#member.addresses.length;
    if (this.#calls === 'on-demand' && hasTriedAll) this.#giveUp();
    else this.#retryIn(delay);
  }

  /**
   * The peer called. It does so when it has no connection, so an older one here is dead or dying; but where both called
   * immediately, the peer is about to drop this one for the one that was chosen just now.
   */
  accepted(connection: StreamConnection): void {
    this.#connections.add(connection);
    const crossed = performance.now() - this.#activatedAtMs < this.#yieldMs;
    if (this.#chooser && this.#active !== undefined && crossed) {
      connection.finish('replaced');
      return;
    }
    connection.sendWelcome();
    if (this.#chooser) this.#choose(connection);
  }

  /** The other end has sent `use`. */
  used(connection: StreamConnection): void {
    if (this.#chooser) connection.cut('malformed');
    else this.#activate(connection);
  }

  ended(connection: StreamConnection, end: StreamEnd): void {
    this.#connections.delete(connection);
    if (this.#active !== connection) {
      // One that never came into use: without another way there would be no next attempt.
      const idle = this.#active ?? this.#dial ?? this.#retry;
      if (idle === undefined) this.#retryIn(this.#yieldMs);
      return;
    }
    this.#active = undefined;
    this.#better = undefined;
    if (this.#closed) return;
    this.#callbacks.onDown(end);
    // Both ends see it at about the same time: one connects immediately, the other if that fails.
    const patience =
      end === 'link-down' ? 2 * this.#limits.retryMinMs + this.distanceMs : this.#yieldMs;
    this.#retryIn(this.#calls === 'second' ? patience : 0);
  }

  /** About once a second: checks connections, and whether a better link has settled. `loadMs`: how late load may make an answer. */
  check(nowMs: number, stalled: boolean, loadMs: number): void {
    const isRare = this.#isOfWorker || this.#member.isSharedWitness === true;
    for (const connection of [...this.#connections]) {
      if (stalled) connection.forgive(nowMs);
      else connection.check(nowMs, isRare ? workerPatience : 1, loadMs);
    }
    const isIdle = this.#calls === 'on-demand' && nowMs - this.#usedAtMs > this.#limits.idleMs;
    if (isIdle) this.#active?.finish('idle');
    const active = this.#active;
    if (active === undefined) return;
    const isStuck = active.unansweredMs(nowMs) > pongMs + this.distanceMs;
    if (isStuck && active !== this.#outdated) this.#evade(active, nowMs);
    else if (this.#chooser) this.#considerMove(active, nowMs);
  }

  close(end: 'removed' | 'shutdown'): void {
    this.#closed = true;
    clearTimeout(this.#retry);
    this.#dial?.cancel();
    this.#dial = undefined;
    for (const connection of [...this.#connections]) {
      if (end === 'shutdown') connection.finish(end);
      else connection.cut(end);
    }
  }

  /** Destroys connections that did not end after `close`. */
  abandon(): void {
    for (const connection of [...this.#connections]) connection.cut('shutdown');
  }

  #cameUp(): void {
    this.#attempts = 0;
    if (this.#active !== undefined || this.#dial !== undefined) return;
    this.start();
  }

  #giveUp(): void {
    this.#waiting = [];
    this.#callbacks.onDown('failed');
  }

  #wentDown(link: LinkId): void {
    if (this.#dial?.link === link) {
      this.#dial.cancel();
      this.#dial = undefined;
      this.#retryIn(0);
    }
    for (const connection of [...this.#connections]) {
      if (connection.link === link) connection.cut('link-down');
    }
  }

  #choose(connection: StreamConnection): void {
    connection.sendUse();
    this.#activate(connection);
  }

  #activate(connection: StreamConnection): void {
    if (this.#active === connection) return;
    const others = [...this.#connections].filter((other) => other !== connection);
    this.#active = connection;
    this.#activatedAtMs = performance.now();
    this.#better = undefined;
    clearTimeout(this.#retry);
    this.#retry = undefined;
    this.#dial?.cancel();
    this.#dial = undefined;
    for (const other of others) other.finish('replaced');
    this.noteUse();
    for (const message of this.#waiting.splice(0)) connection.send(message);
    this.#callbacks.onUp(connection.link);
  }

  /** Either node does this, because only one of them may notice a fault in one direction. */
  #evade(active: StreamConnection, nowMs: number): void {
    if (this.#dial !== undefined) return;
    const others = this.#candidates().filter(({ link, up }) => up === true && link !== active.link);
    const order = linksToTry(others);
    const link = order[this.#attempts % order.length];
    if (link === undefined) return;
    this.#better = { link, sinceMs: nowMs };
    this.#dialOn(link);
  }

  #considerMove(active: StreamConnection, nowMs: number): void {
    const isOutdated = this.#outdated === active;
    const [first] = isOutdated ? linksToTry(this.#candidates()) : [];
    const link = first ?? betterLink(active.link, this.#candidates());
    if (link === undefined) this.#better = undefined;
    else if (this.#better?.link !== link) this.#better = { link, sinceMs: nowMs };
    const forMs = nowMs - (this.#better?.sinceMs ?? nowMs);
    const settled = link !== undefined && (isOutdated || forMs >= this.#limits.settleMs);
    if (settled && this.#dial === undefined) this.#dialOn(link);
  }

  get #isWanted(): boolean {
    return !this.#closed && (this.#calls !== 'on-demand' || this.#waiting.length > 0);
  }

  #retryIn(delayMs: number): void {
    clearTimeout(this.#retry);
    this.#retry = undefined;
    if (!this.#isWanted) return;
    // By chance, so that a voter does not call all its workers simultaneously.
    const lateMs = this.#calls === 'late' ? this.#limits.lateMs * (0.5 + Math.random()) : 0;
    this.#retry = setTimeout(() => this.#callbacks.inTurn(() => this.#try()), delayMs + lateMs);
  }

  #try(): void {
    clearTimeout(this.#retry);
    this.#retry = undefined;
    if (this.#active !== undefined || this.#dial !== undefined || !this.#isWanted) return;
    const order = linksToTry(this.#candidates());
    const link = order[this.#attempts % order.length];
    if (link !== undefined) this.#dialOn(link);
  }

  #dialOn(link: LinkId): void {
    const address = this.#member.addresses.find((known) => known.link === link);
    if (address !== undefined) this.#dial = this.#callbacks.dial(address);
  }

  #candidates(): readonly LinkCandidate[] {
    return this.#member.addresses.map(
      ({ link }) => this.#links.get(link) ?? { link, up: undefined, rttMs: undefined },
    );
  }
}
