import type { Topic } from '../../api/declared/declaration.ts';
import { cached } from '../../base/cached.ts';
import type { HeartView } from '../../core/membership/heart-protocol.ts';
import type { FeaturePort, Port, PortAround, PortMessage } from '../../daemon/port.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { NodeId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import type { Operation } from '../../model/operation.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { MemberStatus } from '../../model/status.ts';

export const featurePort: FeaturePort = { open: (around) => new AnnouncePort(around) };

/** Asks the owner of addresses to announce them again. */
interface AnnounceMessage extends PortMessage {
  readonly feature: 'announce';
  /** The former owner has removed them. Otherwise it may still answer for them. */
  readonly isGone: boolean;
}

/** The time of announcements after the former owner has removed an address: long enough for a lost packet. */
const AFTER_REMOVAL_MS = 1000;
/** A stream that has broken unnoticed loses messages. They are sent again if the next stream is there within this time. */
const RESEND_MS = 30_000;

/**
 * Keeps the clients with the owner of each floating address when a former owner returns (docs/dev/adr/0115). A paused virtual
 * machine wakes up with its addresses and answers the requests that have queued up. After a partition, both sides may have an
 * address that may overlap.
 *
 * It follows the heart and the operations as well as the log, so it also works in a pair without a quorum.
 */
class AnnouncePort implements Port {
  readonly #around: PortAround;
  #silent: ReadonlySet<NodeId> = new Set();
  #members: readonly MemberStatus[] = [];
  readonly #sent = new Map<NodeId, { readonly message: AnnounceMessage; readonly atMs: number }>();

  constructor(around: PortAround) {
    this.#around = around;
  }

  viewed({ peers }: HeartView): void {
    const returned = peers.filter(({ node, heard }) => heard && this.#silent.has(node));
    this.#silent = new Set(peers.filter(({ heard }) => !heard).map(({ node }) => node));
    if (!returned.some(({ node }) => this.#mayBeRival(node))) return;
    this.#announce(false);
    // Workers do not hear each other. The node of a pair that was paused has missed no heartbeat.
    for (const node of this.#isPair ? this.#others() : this.#otherOwners()) this.#ask(node, false);
  }

  /** R12: a node joins again only after it has removed its addresses. */
  changed(topic: Topic): void {
    const members = this.#around.state().members();
    if (topic !== 'events' || members === this.#members) return;
    const before = new Map(this.#members.map(({ node, incarnation }) => [node, incarnation]));
    this.#members = members;
    const hasJoinedAgain = ({ node, incarnation }: MemberStatus): boolean => {
      const former = before.get(node) ?? 0;
      return node !== this.#around.self && former > 0 && incarnation > former;
    };
    if (members.some(hasJoinedAgain)) this.#announce(true);
  }

  /** A node that was silent, or has continued alone, gives its copy up without a join, and after the rest of the group has stopped. */
  finished({ agent, action, mayOverlap }: Operation): void {
    if (!kindOf(agent).setsAddresses || action !== 'stop' || !mayOverlap) return;
    for (const node of this.#isPair ? this.#others() : this.#otherOwners()) this.#ask(node, true);
  }

  receive(_from: NodeId, message: PortMessage): void {
    if (message.feature === 'announce') this.#announce((message as AnnounceMessage).isGone);
  }

  connected(peer: NodeId): void {
    const sent = this.#sent.get(peer);
    this.#sent.delete(peer);
    if (sent === undefined || performance.now() - sent.atMs > RESEND_MS) return;
    this.#around.send(peer, sent.message);
  }

  get #isPair(): boolean {
    return this.#around.state().memberCount === 2;
  }

  /** Addresses are taken over only from a node that is lost or silent, except in a pair, which may have no quorum to say so. */
  #mayBeRival(node: NodeId): boolean {
    const { presence, isSilent } = this.#around.state().member(node) ?? {};
    return this.#isPair || isSilent || presence === 'lost' || presence === 'down';
  }

  /** A node that is heard removes its addresses at its first refused heartbeat, and at the latest when its lease has ended. */
  #announce(isGone: boolean): void {
    const { detectMaxMs = 0, selfStopMs = 0 } = this.#around.state().config?.options ?? {};
    this.#around.announceAddresses(isGone ? AFTER_REMOVAL_MS : detectMaxMs + selfStopMs);
  }

  #ask(node: NodeId, isGone: boolean): void {
    const message: AnnounceMessage = { kind: 'port', feature: 'announce', isGone };
    this.#sent.set(node, { message, atMs: performance.now() });
    this.#around.send(node, message);
  }

  #others(): readonly NodeId[] {
    const { self, state } = this.#around;
    return state()
      .members()
      .flatMap(({ node }) => (node === self ? [] : [node]));
  }

  /** A lost node is left out: its announcement would take all clients away from the owner. */
  #otherOwners(): readonly NodeId[] {
    const state = this.#around.state();
    const addresses = state.config === undefined ? [] : addressesIn(state.config);
    const missing = new Set(this.#others().filter((it) => state.member(it)?.presence === 'joined'));
    const owners: NodeId[] = [];
    for (const { id } of addresses) {
      if (missing.size === 0) break;
      for (const { node, role } of state.rowsOf(id).instances)
        if (role !== 'stopped' && missing.delete(node)) owners.push(node);
    }
    return owners;
  }
}

const addressesIn = cached((config: ClusterConfig) =>
  allPrimitives(config).filter(({ agent }) => kindOf(agent).setsAddresses),
);
