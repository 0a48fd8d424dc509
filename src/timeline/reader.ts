import { type ClusterEvent, type Happening, UNREPORTED } from '../model/event.ts';
import { type InstanceId, isExclusive, type NodeId } from '../model/ids.ts';
import type { Reason } from '../model/reason.ts';
import { reasonText } from '../model/reason-text.ts';
import { shownFailure } from '../model/stored-texts.ts';
import { lossesAfterOwnCut, mayBeCut } from './cuts.ts';
import { type Place, Places, type RunningPlace } from './places.ts';
import { SignsOfLife } from './signs.ts';
import { SweptOperations } from './swept.ts';
import type { End } from './track.ts';

type Of<K extends Happening['kind']> = Extract<Happening, { readonly kind: K }>;
type OfInstance = Extract<Happening, { readonly instance: InstanceId }>;

/** A failure that was found later than this after the last good check may have happened at any time between. */
const EXACT_MS = 200;

/** Reads events in the order of time, and keeps where the instances run. */
export class TimelineReader {
  readonly places: Places = new Places();
  readonly #events: readonly ClusterEvent[];
  readonly #isAsked: (instance: InstanceId) => boolean;
  /** Incarnations whose end the leader has not seen. */
  readonly #unwitnessed = new Set<string>();
  /** When the leader had last heard the incarnations that it declared lost. */
  readonly #lastHeard = new Map<string, number>();
  /** When each node joined last. */
  readonly #lastJoinMs = new Map<NodeId, number>();
  /** The newest incarnation of each node so far. */
  readonly #incarnations = new Map<NodeId, number>();
  /** The last end of each node. */
  readonly #ends = new Map<NodeId, End>();
  readonly #reasons = new Map<InstanceId, Reason>();
  /** Stops without a result so far, by instance and node. */
  readonly #stopping = new Set<string>();
  /** Time of the first event, if earlier ones are no longer kept. */
  readonly #cutAtMs: number | undefined;
  readonly #signs = new SignsOfLife();
  readonly #swept = new SweptOperations();
  /** Orders that their node has not answered so far. */
  #openOrders: readonly Of<'ordered'>[] = [];
  /** Orders that their node never answered, with the key of the incarnation that ended. */
  readonly #unanswered = new Map<Of<'ordered'>, string>();
  /** For each node, the beginnings and ends of its times alone that have not been read yet. */
  readonly #aloneAhead = new Map<NodeId, ('alone-begun' | 'alone-ended')[]>();
  /** Nodes whose last time alone has had no end so far. */
  readonly #alone = new Set<NodeId>();

  constructor(events: readonly ClusterEvent[], isAsked: (instance: InstanceId) => boolean) {
    this.#events = events;
    this.#isAsked = isAsked;
    this.#cutAtMs = events.some(({ number }) => number === 1) ? undefined : events[0]?.atMs;
    const doubtful = lossesAfterOwnCut(events);
    for (const event of events) this.#lookAhead(event, doubtful.has(event.what));
    for (const { what } of events) this.#followOrders(what);
    for (const event of events) this.#read(event);
  }

  #lookAhead({ atMs, what }: ClusterEvent, isDoubtful: boolean): void {
    if (what.kind === 'node-joined') this.#lastJoinMs.set(what.node, atMs);
    if (what.kind === 'node-joined' && what.unnoticed !== undefined) {
      this.#unwitnessed.add(keyOf({ node: what.node, incarnation: what.unnoticed }));
    }
    if (what.kind === 'alone-begun' || what.kind === 'alone-ended') {
      this.#aloneAhead.set(what.node, [...(this.#aloneAhead.get(what.node) ?? []), what.kind]);
    }
    if (what.kind !== 'node-lost' || what.silentMs === undefined) return;
    if (what.silentMs === 'unknown' || isDoubtful) this.#unwitnessed.add(keyOf(what));
    else this.#lastHeard.set(keyOf(what), atMs - what.silentMs);
  }

  #followOrders(what: Happening): void {
    if (what.kind === 'ordered') {
      const isEnd = what.action === 'stop' || what.action === 'demote';
      if (isEnd && this.#isAsked(what.instance)) this.#openOrders = [...this.#openOrders, what];
    } else if (what.kind === 'done') {
      this.#openOrders = this.#openOrders.filter(
        ({ instance, node }) => instance !== what.instance || node !== what.node,
      );
    } else if (what.kind === 'node-lost' || what.kind === 'node-joined') {
      const incarnation = what.kind === 'node-lost' ? what.incarnation : what.unnoticed;
      for (const order of this.#openOrders) {
        if (order.node !== what.node || incarnation === undefined) continue;
        this.#unanswered.set(order, keyOf({ node: what.node, incarnation }));
      }
      this.#openOrders = this.#openOrders.filter(({ node }) => node !== what.node);
    }
  }

  #read(event: ClusterEvent): void {
    const { atMs, what } = event;
    if ('instance' in what) {
      if (this.#isAsked(what.instance)) this.#readOfInstance(what, atMs);
    } else {
      this.#readOfNode(event);
    }
    this.#signs.read(event);
  }

  #readOfNode({ atMs, what, number }: ClusterEvent): void {
    switch (what.kind) {
      case 'node-lost':
        return this.#lost(what, atMs);
      case 'node-joined':
        return this.#joined(what, atMs);
      case 'contact-lost':
        return this.#contactLost(what, atMs, number === UNREPORTED);
      case 'lease-ended':
        return this.#leaseEnded(what, atMs);
      case 'hiccup':
        return this.#swept.continued(what.node);
      case 'alone-begun':
        return this.#aloneBegun(what, atMs, number === UNREPORTED);
      case 'alone-ended':
        return this.#aloneEnded(what, atMs);
      default:
        return;
    }
  }

  #lost(what: Of<'node-lost'>, atMs: number): void {
    const why = `${what.node} is lost`;
    const fromMs = this.#lastHeard.get(keyOf(what)) ?? atMs;
    const isUnseen = what.silentMs !== undefined && !this.#lastHeard.has(keyOf(what));
    const end = isUnseen ? this.#unseenEnd(what.node, why) : { fromMs, why };
    this.#endOn(what.node, end, ({ isAlone }) => !isAlone);
  }

  /** Only copies of clones outlive an incarnation, unless the host was off. */
  #joined({ node, incarnation, unnoticed }: Of<'node-joined'>, atMs: number): void {
    this.#incarnations.set(node, incarnation);
    this.#swept.joined(node, this.places);
    if (unnoticed !== undefined) this.#endOn(node, this.#unseenEnd(node, `${node} was off`));
    // A node reports the end of its time alone, unless it has failed before. The join may seem to be the earlier one.
    if (this.#aloneAhead.get(node)?.[0] !== 'alone-ended') {
      const unseen = this.#unseenEnd(node, `${node} has failed while it was alone`);
      for (const place of this.places.on(node)) if (place.isAlone) this.places.end(place, unseen);
      this.#alone.delete(node);
    }
    const end = { fromMs: atMs, why: `${node} joins again` };
    for (const place of this.places.on(node)) {
      if (isExclusive(place.instance)) this.places.end(place, end);
    }
  }

  /** No node saw it: it may have happened at any time since the node was last known to work. */
  #unseenEnd(node: NodeId, why: string): End {
    return { fromMs: this.#signs.lastMs(node), why, isAtMost: true };
  }

  /** A node without a quorum cannot distinguish a failed peer from a cut: the log shows later what it was. */
  #contactLost({ node, peers }: Of<'contact-lost'>, atMs: number, isUnreported: boolean): void {
    for (const peer of peers) {
      const isFormer = peer.incarnation < (this.#incarnations.get(peer.node) ?? 0);
      if (peer.hasContinued === true || isFormer) continue;
      const fromMs = atMs - peer.silentMs;
      if (this.#unwitnessed.has(keyOf(peer))) {
        if (mayBeCut({ reporter: node, peer, atMs }, this.#events))
          this.#signs.worked(peer.node, fromMs);
        else this.#endOn(peer.node, { fromMs, why: `${peer.node} is lost` });
      } else if (isUnreported && !this.#lastHeard.has(keyOf(peer))) {
        const why = `${node} has lost contact with ${peer.node}`;
        this.#endOn(peer.node, { fromMs, why, isUnknown: true });
      }
    }
  }

  /** A node that the others no longer heard is not known to have served until its lease ended. */
  #leaseEnded(what: Of<'lease-ended'>, atMs: number): void {
    const { node, stopped, demoted } = what;
    const heardMs = this.#lastHeard.get(keyOf(what)) ?? atMs;
    const why = heardMs < atMs ? `${node} is lost` : `${node} has lost its lease`;
    const end = { fromMs: Math.min(heardMs, atMs), why };
    this.#swept.leaseEnded(what, atMs, end);
    for (const instance of stopped.filter(this.#isAsked)) this.#end({ instance, node }, end);
    for (const instance of demoted) this.places.demote({ instance, node }, end);
  }

  #aloneBegun(what: Of<'alone-begun'>, atMs: number, isUnreported: boolean): void {
    const { node, hasBooted, kept = [] } = what;
    const ahead = this.#aloneAhead.get(node);
    ahead?.shift();
    this.#alone.add(node);
    const isOver = ahead?.[0] === 'alone-ended' || atMs <= (this.#lastJoinMs.get(node) ?? 0);
    if (hasBooted) return this.#bootedAlone(what, isUnreported && !isOver);
    this.#signs.worked(node, atMs);
    for (const instance of kept.filter(this.#isAsked)) {
      this.#begin({ instance, node, isAlone: true }, atMs, undefined);
    }
  }

  #aloneEnded({ node, stopped }: Of<'alone-ended'>, atMs: number): void {
    this.#aloneAhead.get(node)?.shift();
    this.#alone.delete(node);
    if (stopped.length > 0) this.#signs.worked(node, atMs);
    const end = { fromMs: atMs, why: `${node} joins again` };
    this.#endOn(node, end, ({ instance }) => stopped.includes(instance));
    if (this.#signs.isOut(node)) {
      // It does not know yet that it is lost. It stops these as soon as it does, and does not report that.
      this.#endOn(node, { ...end, isAtMost: true }, ({ instance }) => isExclusive(instance));
    }
    this.places.adopt(node);
  }

  /** Otherwise its own report of a start is only the copy of a result that waited for the log. */
  #isAlone(node: NodeId): boolean {
    const isEndNext = this.#aloneAhead.get(node)?.[0] === 'alone-ended';
    return this.#alone.has(node) || isEndNext || this.#signs.isOut(node);
  }

  /** The peer may have been running all the time: the log shows later whether its incarnation has ended. */
  #bootedAlone({ node, peer }: Of<'alone-begun'>, isStillAlone: boolean): void {
    this.#endOn(node, this.#unseenEnd(node, `${node} was off`));
    const incarnation = this.#incarnations.get(peer);
    const wasOff =
      incarnation === undefined || this.#unwitnessed.has(keyOf({ node: peer, incarnation }));
    if (!wasOff && !isStillAlone) return;
    const end = this.#unseenEnd(peer, `${node} has no contact with ${peer}`);
    this.#endOn(peer, { ...end, isUnknown: true });
  }

  #endOn(node: NodeId, end: End, isEnded: (place: RunningPlace) => boolean = () => true): void {
    // The first word about an outage is the most exact one.
    if (end.isAtMost !== true || !this.#ends.has(node)) this.#ends.set(node, end);
    for (const place of this.places.on(node).filter(isEnded)) this.places.end(place, end);
  }

  #readOfInstance(what: OfInstance, atMs: number): void {
    this.#swept.read(what, atMs);
    switch (what.kind) {
      case 'ordered':
        return this.#ordered(what, atMs);
      case 'done':
        return this.#done(what, atMs);
      case 'resumed':
        return this.#resumed(what, atMs);
      case 'alone-started':
        return this.#begin({ ...what, isAlone: this.#isAlone(what.node) }, atMs, what.reason);
      case 'stopped-by-hand':
        return this.#end(what, { fromMs: atMs, why: 'it was stopped by hand' });
      case 'started-by-hand':
        return this.#begin({ ...what, isAlone: false }, atMs, undefined);
      case 'alone-stopped':
        return this.#end(what, {
          fromMs: atMs,
          why: `${what.node} has stopped it without a quorum`,
        });
      case 'failed':
      case 'alone-failed':
        return this.#failed(what, atMs);
      default:
        return;
    }
  }

  #ordered(what: Of<'ordered'>, atMs: number): void {
    const { instance, node, action, reason } = what;
    if (action === 'start') this.#reasons.set(instance, reason);
    if (action === 'stop') this.#stopping.add(`${instance} ${node}`);
    else this.#stopping.delete(`${instance} ${node}`);
    if (action === 'stop') this.#end(what, this.#orderedEnd(what, atMs));
    if (action === 'demote') this.places.demote(what, this.#orderedEnd(what, atMs));
  }

  /** An order may go to a node that has already failed: then the outage is older than the order. */
  #orderedEnd(what: Of<'ordered'>, atMs: number): End {
    const ended = this.#unanswered.get(what) ?? '';
    const why = `${what.node} is lost`;
    if (this.#unwitnessed.has(ended)) return this.#unseenEnd(what.node, why);
    const heardMs = this.#lastHeard.get(ended) ?? atMs;
    return heardMs < atMs
      ? { fromMs: heardMs, why }
      : { fromMs: atMs, why: reasonText(what.reason) };
  }

  #done(what: Of<'done'>, atMs: number): void {
    const { instance, node, action, outcome } = what;
    this.#stopping.delete(`${instance} ${node}`);
    if (outcome === 'stopped') return this.places.end(what, { fromMs: atMs, why: undefined });
    const isFirstWord = !this.places.instances.has(instance);
    if (['start', 'probe', 'migrate-from', 'promote'].includes(action) || isFirstWord) {
      const reason = action === 'start' ? this.#reasons.get(instance) : undefined;
      this.#begin({ instance, node, isAlone: false }, atMs, reason);
    }
    if (outcome === 'promoted') this.places.promote(what, atMs);
  }

  #resumed(what: Of<'resumed'>, atMs: number): void {
    const end = { fromMs: atMs - what.downMs, why: `${what.node} has lost its lease` };
    if (what.action === 'start') this.places.interrupt(what, end, atMs);
    else this.places.interruptPromotion(what, end, atMs);
    // Another event may have reported the same end.
    if (what.action === 'promote') return this.places.promote(what, atMs);
    this.#begin({ instance: what.instance, node: what.node, isAlone: false }, atMs, undefined);
  }

  #failed(what: Of<'failed' | 'alone-failed'>, atMs: number): void {
    const { action, text, uncheckedMs = 0 } = what;
    const how = action === 'exit' ? 'it died' : `${action} failed`;
    const doubt = uncheckedMs > EXACT_MS ? { isAtMost: true as const } : {};
    const end = { fromMs: atMs - uncheckedMs, why: `${how}: ${shownFailure(text)}`, ...doubt };
    if (action === 'start') return this.places.end(what, end);
    // The order to stop has ended the stay, but it had not been executed yet.
    const isBeforeStop = this.#stopping.has(`${what.instance} ${what.node}`);
    this.places.endEarlier(what, end, isBeforeStop ? end.fromMs : atMs);
    this.#end(what, end);
  }

  #begin(place: RunningPlace, fromMs: number, reason: Reason | undefined): void {
    const { instance, node, isAlone } = place;
    const end = reason?.rule === 'node-lost' ? this.#ends.get(reason.node) : undefined;
    if (reason?.rule === 'node-lost' && end !== undefined && !this.places.instances.has(instance)) {
      this.#end({ instance, node: reason.node }, end);
    }
    const why = reason === undefined ? undefined : reasonText(reason);
    this.places.begin({ instance, node, isAlone }, { fromMs, why });
  }

  /** An instance that was started before the oldest event that is kept has run there since. */
  #end({ instance, node }: Place, end: End): void {
    if (this.#cutAtMs !== undefined && !this.places.instances.has(instance)) {
      const fromMs = Math.min(this.#cutAtMs, end.fromMs);
      this.places.begin({ instance, node, isAlone: false }, { fromMs, why: undefined });
    }
    this.places.end({ instance, node }, end);
  }
}

function keyOf(member: { readonly node: NodeId; readonly incarnation: number }): string {
  return `${member.node} ${member.incarnation}`;
}
