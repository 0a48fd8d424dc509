import type { Instant } from '../../base/instant.ts';
import { sortedBy } from '../../base/order.ts';
import type { NodeId } from '../../model/ids.ts';
import type { GrantBounds } from './grant.ts';
import type { HeartNote } from './heart-machine.ts';
import type { HeartPeer, PeerView } from './heart-protocol.ts';
import { never, sooner } from './never.ts';
import { PeerWatch } from './peer-watch.ts';

interface PeersCheck {
  readonly notes: readonly HeartNote[];
  readonly isChanged: boolean;
}

/** Up to this number of peers, finding the next deadline costs less than a wake-up for nothing. */
const fewPeers = 32;

/** The peers that this node watches, sorted by name. */
export class Peers {
  #byNode = new Map<NodeId, PeerWatch>();
  #list: readonly PeerWatch[] = [];
  /** Undefined after a change, until it is needed. */
  #hears: readonly NodeId[] | undefined;
  /** Nothing can be due before this time. Packets only move it later, so it may be too early. */
  #due: Instant = never;

  /** Sorted by name. */
  get list(): readonly PeerWatch[] {
    return this.#list;
  }

  /** Names of the peers that are heard at present. */
  get hears(): readonly NodeId[] {
    this.#hears ??= this.#list.filter((peer) => peer.heard).map((peer) => peer.node);
    return this.#hears;
  }

  heardOf(nodes: readonly NodeId[]): readonly NodeId[] {
    return nodes.filter((node) => this.get(node)?.heard === true);
  }

  /** When a peer may turn silent or a link down, or `limit` if that is sooner. */
  dueBy(limit: Instant, bounds: GrantBounds): Instant {
    if (this.#due < limit && this.#list.length <= fewPeers) this.#updateDue(bounds);
    return sooner(limit, this.#due);
  }

  /** When the next heartbeat to any of them is due. */
  get sendAt(): Instant {
    return this.#list.reduce((first, peer) => sooner(first, peer.sendAt), never);
  }

  get(node: NodeId): PeerWatch | undefined {
    return this.#byNode.get(node);
  }

  /** Keeps what is known of peers that stay. Returns whether a peer or a link is new. */
  configure(self: NodeId, peers: readonly HeartPeer[], now: Instant): boolean {
    let grown = false;
    const next = new Map<NodeId, PeerWatch>();
    for (const peer of sortedBy(peers, (item) => item.node)) {
      if (peer.node === self) continue;
      const watch = this.#byNode.get(peer.node) ?? new PeerWatch(peer.node, now);
      const links = peer.addresses.map((address) => address.link);
      grown = watch.setLinks(links, now) || grown;
      next.set(peer.node, watch);
    }
    this.#byNode = next;
    this.#list = [...next.values()];
    this.#hears = undefined;
    this.#due = now;
    return grown;
  }

  /** This node was admitted again: it may have been cut off, so what it did not hear says nothing about the others. */
  renewed(): void {
    for (const peer of this.#list) peer.grant.renewed();
  }

  /** The peer is heard again, or one of its links is up. */
  changed(peer: PeerWatch, bounds: GrantBounds): void {
    this.#hears = undefined;
    this.checkBy(dueOf(peer, bounds, this.#isPair));
  }

  #updateDue(bounds: GrantBounds): void {
    const isPair = this.#isPair;
    this.#due = this.#list.reduce(
      (first, peer) => sooner(first, dueOf(peer, bounds, isPair)),
      never,
    );
  }

  /**
   * Only one other node runs resources. Then it matters already that it is late, because this node prepares to take
   * over. In other clusters that would be a wake-up in each interval, for nothing.
   */
  get #isPair(): boolean {
    let count = 0;
    for (const peer of this.#list) if (!peer.isWitness) count += 1;
    return count === 1;
  }

  /** A peer is expected to answer by then. */
  checkBy(due: Instant): void {
    this.#due = sooner(this.#due, due);
  }

  /**
   * Finds the peers that have fallen silent and the links that have gone down. `isChanged`: the view is another one,
   * also because a peer is late.
   */
  check(now: Instant, bounds: GrantBounds): PeersCheck {
    const notes: HeartNote[] = [];
    let isLate = false;
    const isPair = this.#isPair;
    for (const peer of this.#list) {
      const change = peer.check(now, bounds, isPair);
      if (change === 'silent') notes.push({ kind: 'peer-silent', peer: peer.node });
      if (change === 'late') isLate = true;
      const pauses = peer.linkPauses;
      for (const watch of peer.links) {
        if (watch.check(now, bounds.intervalMs, pauses)) {
          notes.push({ kind: 'link-down', peer: peer.node, link: watch.link });
        }
      }
    }
    if (notes.length > 0) this.#hears = undefined;
    this.#updateDue(bounds);
    return { notes, isChanged: isLate || notes.length > 0 };
  }

  /** This node was stalled until now. */
  stalled(now: Instant): void {
    for (const peer of this.#list) peer.stalled(now);
  }

  /** `viewMs`: the time until the next view, if none is sent early. */
  view(now: Instant, bounds: GrantBounds, viewMs?: number): readonly PeerView[] {
    return this.#list.map((peer) => peer.view(now, bounds, viewMs));
  }
}

/** When the peer may turn silent or one of its links down. */
function dueOf(peer: PeerWatch, bounds: GrantBounds, isPair: boolean): Instant {
  const pauses = peer.linkPauses;
  return peer.links.reduce(
    (first, watch) => sooner(first, watch.due(bounds.intervalMs, pauses)),
    peer.checkAt(bounds, isPair),
  );
}
