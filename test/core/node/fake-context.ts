import { type Instant, instant } from '../../../src/base/instant.ts';
import type { HeartView, PeerView } from '../../../src/core/membership/heart-protocol.ts';
import type { NodeContext } from '../../../src/core/node/context.ts';
import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import type { PeerMessage } from '../../../src/core/node/peer-message.ts';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { alpha, beta, gamma, StoreWorld } from '../store/store-world.ts';

/** What a part of a node sees of the rest: Raft says what the test says, the state is a real one. */
export class FakeContext {
  readonly self: NodeId = alpha;
  readonly version: string = '1';
  readonly level: number = 1;
  readonly world: StoreWorld = new StoreWorld();
  now: Instant = instant(0);
  leader: NodeId | undefined = alpha;
  voters: readonly NodeId[] = [alpha, beta, gamma];
  /** Peers that this node's heart hears. */
  heard: readonly NodeId[] = [beta, gamma];
  /** Peers whose logs are not whole. */
  abstaining: readonly NodeId[] = [];
  readonly silenceOf: NodeContext['silenceOf'] = () => ({});
  readonly peerAbstains = (peer: NodeId): boolean => this.abstaining.includes(peer);
  /** Whom these peers hear in turn. */
  readonly heardBy: Set<NodeId> = new Set([alpha]);
  /** The newest voter set that the heart knows. */
  newest: HeartView['newest'];
  /** Whether the leader may append now. */
  takes = true;
  /** Of the log; without a limit where no test says otherwise. */
  lastIndex: number | undefined;
  readonly sent: { readonly to: NodeId; readonly message: PeerMessage }[] = [];
  readonly effects: NodeEffect[] = [];
  readonly appended: unknown[] = [];
  readonly toldHeart: unknown[] = [];

  get state(): ClusterState {
    return this.world.state;
  }

  get wallMs(): number {
    return this.now;
  }

  get view(): HeartView {
    const hears = this.heardBy.has(this.self) ? [this.self] : [];
    const peers = this.heard.map(
      (node) => ({ node, heard: true, hears, links: [] }) as unknown as PeerView,
    );
    return { leaseMs: undefined, peers, ...(this.newest && { newest: this.newest }) };
  }

  get raft(): unknown {
    const status = {
      term: 3,
      configurationIndex: 1,
      commit: 1,
      lastIndex: this.lastIndex ?? Number.POSITIVE_INFINITY,
      configuration: { voters: this.voters, learners: [] },
    };
    return {
      role: this.leader === this.self ? 'leader' : 'follower',
      leader: this.leader,
      term: status.term,
      configurationStatus: () => status,
      status: () => status,
    };
  }

  /** As the parts take it. */
  get context(): NodeContext {
    return this as unknown as NodeContext;
  }

  emit(effect: NodeEffect): void {
    this.effects.push(effect);
  }

  send(to: NodeId, message: PeerMessage): void {
    this.sent.push({ to, message });
  }

  toHeart(message: unknown): void {
    this.toldHeart.push(message);
  }

  append(command: unknown): number | undefined {
    if (!this.takes) return undefined;
    this.appended.push(command);
    return 100 + this.appended.length;
  }

  appendNow(command: unknown): number | undefined {
    return this.append(command);
  }

  /** The answers to clients so far. */
  get answers(): readonly unknown[] {
    return this.effects.flatMap((effect) => (effect.kind === 'respond' ? [effect.response] : []));
  }
}
