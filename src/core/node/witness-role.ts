import type { Instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import { isHeard, later, type NodeContext } from './context.ts';
import type { NodePart } from './node-part.ts';

/** Time between two heartbeats of the leader to a witness that it does not need. */
const PATIENCE_MS = 4000;
/** Time between two attempts to transfer leadership, and until the next look for a successor. */
const RETRY_MS = 2000;
const LOOK_MS = 200;

/** What a witness does differently: it needs few heartbeats, and leads only until a node can. */
export class WitnessRole implements NodePart {
  #isWitness = false;
  #transferAt: Instant | undefined;

  deadline(): Instant | undefined {
    return this.#transferAt;
  }

  wake(context: NodeContext): void {
    this.advance(context);
  }

  advance(context: NodeContext): void {
    const isNow = isWitness(context);
    if (isNow !== this.#isWitness) {
      this.#isWitness = isNow;
      context.raftStep({ kind: 'patience', ms: isNow ? PATIENCE_MS : 0 });
    }
    if (!isNow || !context.isLeading) {
      this.#transferAt = undefined;
    } else if (this.#transferAt === undefined || context.now >= this.#transferAt) {
      const to = successor(context);
      this.#transferAt = later(context, to === undefined ? LOOK_MS : RETRY_MS);
      if (to !== undefined) context.raftStep({ kind: 'transfer', to });
    }
  }
}

/** Whether a node votes and runs no resources. */
export function isWitness({ state, self }: NodeContext, node: NodeId = self): boolean {
  const nodes = state.config?.nodes ?? {};
  return Object.hasOwn(nodes, node) && nodes[node]?.role === 'witness';
}

/** A voter that leads better than this one, is heard, and has the whole log. */
function successor(context: NodeContext): NodeId | undefined {
  const { configuration, peers, lastIndex } = context.raft.status(context.now);
  // A shared witness cannot schedule, so another kind of witness is a better leader.
  const isShared = (node: NodeId): boolean => context.state.member(node)?.isSharedWitness === true;
  const isBetter = (peer: NodeId): boolean =>
    isShared(context.self) ? !isShared(peer) : !isWitness(context, peer);
  return peers.find(
    ({ peer, match }) =>
      match === lastIndex &&
      configuration.voters.includes(peer) &&
      isBetter(peer) &&
      isHeard(context, peer),
  )?.peer;
}
