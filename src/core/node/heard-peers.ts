import { addMs, type Instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { HeartView, PeerView } from '../membership/heart-protocol.ts';
import type { RaftInput } from '../raft/contract.ts';
import { peerView } from './context.ts';

/** The peers that the heart hears. Raft gets the changes, so that an election need not wait for its timeout. */
export class HeardPeers {
  readonly #self: NodeId;
  #view: HeartView | undefined;
  #viewAt: Instant | undefined;

  constructor(self: NodeId) {
    this.#self = self;
  }

  /** The heart's last report; undefined before the first one. */
  get view(): HeartView | undefined {
    return this.#view;
  }

  /** Takes the heart's report. Returns the peers that have fallen silent, or are heard again, since the last one. */
  changed(view: HeartView, now: Instant): readonly RaftInput[] {
    const before = this.#view;
    this.#view = view;
    this.#viewAt = now;
    return view.peers.flatMap((peer): readonly RaftInput[] => {
      const isConnected = this.#hearsMutually(peer);
      const known = peerView({ view: before }, peer.node);
      if (known !== undefined && this.#hearsMutually(known) === isConnected) return [];
      return [{ kind: isConnected ? 'peer-heard' : 'peer-silent', peer: peer.node }];
    });
  }

  /** When a silent incarnation was last heard. `unknown`: not since the heart started; undefined: it is heard. */
  lastHeard(node: NodeId, incarnation: number): Instant | 'unknown' | undefined {
    const peer = peerView(this, node);
    if (peer === undefined || this.#viewAt === undefined || peer.heard) return undefined;
    if (peer.incarnation !== incarnation) return 'unknown';
    return peer.lastAt ?? addMs(this.#viewAt, -peer.forMs);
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
