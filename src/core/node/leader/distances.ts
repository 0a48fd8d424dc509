import { Basis } from '../../../base/basis.ts';
import type { Instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { DISTANCES_LEVEL } from '../../../model/levels.ts';
import { FAR_MS } from '../../../model/nodes/sites.ts';
import { later, type NodeContext, peerView, roundTripMs } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import { isWitness } from '../witness-role.ts';
import { bestFirst, LeaderPlace, type RoundTrips } from './leader-place.ts';

const SEND_EVERY_MS = 10_000;
/** After a change, for the length of one usual pause: a new connection may lose the first reports, and measurements settle. */
const SEND_SOON_MS = 1000;
/** A report counts for this long. */
const VALID_MS = 3 * SEND_EVERY_MS;

/** From a voter to the others, while one of them is far away. Since feature level 12. */
export interface DistanceMessage {
  readonly kind: 'distances';
  /** The round trips from the sender to the voters that it hears, in ms. */
  readonly roundTrips: RoundTrips;
  /** Only from the leader: the order in which the voters campaign. Measurements differ, so one node decides. */
  readonly succession?: readonly NodeId[];
}

/**
 * What a voter does with the round trips that its heart measures (docs/dev/adr/0083): it gives Raft its rank in elections,
 * reports them to the leader, and as the leader moves leadership to the best place. In one building it sends nothing.
 */
export class Distances implements NodePart {
  readonly #reports = new Map<
    NodeId,
    { readonly roundTrips: RoundTrips; readonly until: Instant }
  >();
  readonly #place = new LeaderPlace();
  readonly #seen = new Basis();
  readonly #given = new Basis();
  #succession: readonly NodeId[] = [];
  /**
   * The order counts only in its term. A voter that has missed it may have the same rank as another one: after their first
   * election, both go by the names.
   */
  #successionTerm = 0;
  #sendAt: Instant | undefined;
  readonly #situation = new Basis();
  #sendSoonUntil: Instant | undefined;

  receive(from: NodeId, message: DistanceMessage, context: NodeContext): void {
    // A shared witness is not trusted with more than its vote.
    if (context.state.member(from)?.isSharedWitness === true) return;
    this.#reports.set(from, { roundTrips: message.roundTrips, until: later(context, VALID_MS) });
    if (from !== context.raft.leader) return;
    this.#succession = message.succession ?? [];
    this.#successionTerm = context.raft.term;
  }

  /** Runs at least with each report of the heart, so it needs no deadline. */
  advance(context: NodeContext): void {
    const { raft, self, view, now } = context;
    const { voters } = raft.configurationStatus().configuration;
    if (!voters.includes(self)) return;
    if (this.#succession.length > 0 && raft.term !== this.#successionTerm) this.#succession = [];
    if (this.#seen.isNew(view, voters, raft.leader, this.#succession)) this.#rank(voters, context);
    if (this.#sendAt !== undefined && now < this.#sendAt) return;
    const isSoon = this.#sendSoonUntil !== undefined && now < this.#sendSoonUntil;
    this.#sendAt = later(context, isSoon ? SEND_SOON_MS : SEND_EVERY_MS);
    const own = ownRoundTrips(voters, context);
    this.#reports.set(self, { roundTrips: own, until: later(context, VALID_MS) });
    if (context.isLeading) this.#lead(voters, context);
    else this.#place.forget();
    if (context.state.level < DISTANCES_LEVEL || this.#longestMs(voters, context) < FAR_MS) return;
    const order = context.isLeading ? { succession: this.#succession } : {};
    for (const voter of voters) {
      if (voter !== self) context.send(voter, { kind: 'distances', roundTrips: own, ...order });
    }
  }

  #lead(voters: readonly NodeId[], context: NodeContext): void {
    const places = bestFirst(voters, (voter) => this.#of(voter, context), context);
    this.#succession = places.map(({ node }) => node);
    this.#successionTerm = context.raft.term;
    this.#place.look(places, context);
  }

  /** Voters that cannot campaign now take no turn, so the loss of a whole site delays nothing. */
  #rank(voters: readonly NodeId[], context: NodeContext): void {
    const { raft, self } = context;
    const longestMs = this.#longestMs(voters, context);
    const rivals = voters.filter((voter) => {
      const peer = peerView(context, voter);
      const isAble = peer?.heard && peer.agent && !context.state.member(voter)?.behind;
      return voter !== raft.leader && isAble && !isWitness(context, voter);
    });
    const order = [...this.#succession, ...voters.toSorted()];
    const isBefore = (voter: NodeId): boolean =>
      isWitness(context) || order.indexOf(voter) < order.indexOf(self);
    const rank = longestMs < FAR_MS ? 0 : rivals.filter(isBefore).length;
    const farMs = longestMs < FAR_MS ? 0 : Math.ceil(longestMs);
    if (this.#given.isNew(rank, farMs)) {
      context.raftStep({ kind: 'distance', rank, roundTripMs: farMs });
    }
    // A new leader has sent no order yet, and a voter that has just started knows none.
    const situation = farMs === 0 ? 'near' : [raft.term, raft.leader, ...rivals].join();
    if (!this.#situation.isNew(situation) || farMs === 0) return;
    this.#sendAt = undefined;
    this.#sendSoonUntil = later(context, SEND_EVERY_MS);
  }

  /** The longest round trip between two voters that this node knows of. */
  #longestMs(voters: readonly NodeId[], context: NodeContext): number {
    const reported = voters.flatMap((voter) => Object.values(this.#of(voter, context) ?? {}));
    return Math.max(0, ...Object.values(ownRoundTrips(voters, context)), ...reported);
  }

  #of(voter: NodeId, { now }: NodeContext): RoundTrips | undefined {
    const report = this.#reports.get(voter);
    return report !== undefined && now < report.until ? report.roundTrips : undefined;
  }
}

function ownRoundTrips(voters: readonly NodeId[], context: NodeContext): RoundTrips {
  const known = voters.flatMap((voter) => {
    const ms = roundTripMs(context, voter);
    return ms === undefined ? [] : [[voter, ms] as const];
  });
  return Object.fromEntries(known);
}
