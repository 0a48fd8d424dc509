import { addMs, type Instant, latest, msBetween } from '../../../base/instant.ts';
import { isSameData } from '../../../base/same-data.ts';
import type { NodeId } from '../../../model/ids.ts';
import { HISTORY_LEVEL } from '../../../model/levels.ts';
import type { HeartView, PeerView } from '../../membership/heart-protocol.ts';
import { viewPeriodMs } from '../../membership/view-schedule.ts';
import type { RaftInput } from '../../raft/contract.ts';
import { type NodeContext, peerView, type Silence } from '../context.ts';
import { delayedNodes } from '../overload.ts';

/** A busy host delays a report of the heart by less. */
const LATE_MS = 500;

/** The peers that the heart hears. Raft gets the changes, so that an election need not wait for its timeout. */
export class HeardPeers {
  readonly #self: NodeId;
  readonly #isHeartEmbedded: boolean;
  #view: HeartView | undefined;
  #viewAt: Instant | undefined;
  /** The last incarnation of each peer that its heartbeats no longer name. */
  readonly #former = new Map<NodeId, { readonly incarnation: number; readonly at: Instant }>();
  /** Since when each peer has been heard with the same list of nodes that it hears. */
  readonly #steadySince = new Map<NodeId, Instant>();

  constructor(self: NodeId, isHeartEmbedded = false) {
    this.#self = self;
    this.#isHeartEmbedded = isHeartEmbedded;
  }

  /** The heart's last report; undefined before the first one. */
  get view(): HeartView | undefined {
    return this.#view;
  }

  /** Takes the heart's report. Returns the peers that have fallen silent, or are heard again, since the last one. */
  changed(view: HeartView, now: Instant): readonly RaftInput[] {
    const before = this.#view;
    for (const peer of view.peers) this.#keepFormer(peer, now);
    for (const peer of view.peers) this.#keepSteady(peer, now);
    this.#view = view;
    this.#viewAt = now;
    const changes = view.peers.flatMap((peer): readonly RaftInput[] => {
      const isConnected = this.#hearsMutually(peer);
      const known = peerView({ view: before }, peer.node);
      if (known !== undefined && this.#hearsMutually(known) === isConnected) return [];
      return [{ kind: isConnected ? 'peer-heard' : 'peer-silent', peer: peer.node }];
    });
    const nodes = delayedNodes({ view, self: this.#self });
    const isSame = isSameData(nodes, delayedNodes({ view: before, self: this.#self }));
    return isSame ? changes : [{ kind: 'busy', nodes }, ...changes];
  }

  #keepSteady({ node, heard, hears }: PeerView, now: Instant): void {
    const before = peerView(this, node);
    const isSame =
      before?.heard === heard &&
      before.hears.length === hears.length &&
      before.hears.every((other, at) => other === hears[at]);
    if (!isSame) this.#steadySince.set(node, now);
  }

  /** For how long the heartbeats of a peer have named the same nodes as heard, in ms. */
  hearsForMs(node: NodeId, now: Instant): number {
    return msBetween(this.#steadySince.get(node) ?? now, now);
  }

  /** How much later than usual the next report of a heart in another process is; undefined: it is in time. */
  lateMs(now: Instant): number | undefined {
    if (this.#isHeartEmbedded) return undefined;
    const periodMs = viewPeriodMs(this.#view?.peers.length ?? 0);
    const lateMs = Math.round(msBetween(this.#viewAt ?? now, now) - periodMs);
    return lateMs > LATE_MS ? lateMs : undefined;
  }

  /** A node that restarts quickly is never silent. */
  #keepFormer({ node, incarnation: present, overdueMs, lastAt }: PeerView, now: Instant): void {
    const { incarnation = 0 } = peerView(this, node) ?? {};
    if (incarnation === 0 || incarnation === present) return;
    // After a stall of this node, the packets that have waited say nothing about the time.
    const at = overdueMs === undefined ? this.lastSign(node, incarnation, now) : lastAt;
    if (typeof at === 'number') this.#former.set(node, { incarnation, at });
  }

  /** When an incarnation was last heard. `unknown`: not since this process started; undefined: it is heard. */
  lastHeard(node: NodeId, incarnation: number): Instant | 'unknown' | undefined {
    const peer = peerView(this, node);
    if (peer === undefined || this.#viewAt === undefined) return undefined;
    if (peer.incarnation !== incarnation) {
      const former = this.#former.get(node);
      return former?.incarnation === incarnation ? former.at : 'unknown';
    }
    return peer.heard ? undefined : (peer.lastAt ?? addMs(this.#viewAt, -peer.forMs));
  }

  /** The same, also if it still counts as heard: its lease may end before its silence is noticed. */
  lastSign(node: NodeId, incarnation: number, now: Instant): Instant | 'unknown' | undefined {
    const peer = peerView(this, node);
    const heardAt = this.lastHeard(node, incarnation);
    if (peer === undefined || heardAt !== undefined) return heardAt;
    if (peer.overdueMs !== undefined && peer.lastAt !== undefined) return peer.lastAt;
    // The heart's last report may be old, but it would have reported a silence of a lease time.
    const earliestAt = addMs(now, -peer.grantMs);
    // That is not so for slow heartbeats; then a newer report shows the silence.
    const isReportNew = this.#viewAt !== undefined && this.#viewAt > earliestAt;
    if (isReportNew && peer.lastAt !== undefined) return peer.lastAt;
    return latest(earliestAt, peer.lastAt ?? earliestAt);
  }

  silenceOf(node: NodeId, incarnation: number, { state, now }: NodeContext): Silence {
    const heardAt = this.lastSign(node, incarnation, now);
    if (heardAt === undefined || state.level < HISTORY_LEVEL) return {};
    return { silentMs: heardAt === 'unknown' ? heardAt : Math.round(msBetween(heardAt, now)) };
  }

  /** Whether the heart reports that the peer is silent, or that it does not hear this node. */
  isSilent(node: NodeId): boolean {
    const peer = peerView(this, node);
    return peer !== undefined && !this.#hearsMutually(peer);
  }

  /** Followers need not wait for a leader whose packets arrive but who does not receive those of this node. */
  #hearsMutually(peer: PeerView): boolean {
    return peer.heard && peer.hears.includes(this.#self);
  }
}
