import { type Instant, msBetween } from '../../../base/instant.ts';
import { compareText } from '../../../base/order.ts';
import type { NodeId } from '../../../model/ids.ts';
import { siteOf } from '../../../model/nodes/sites.ts';
import { majority } from '../../raft/quorum.ts';
import { isBehind, isHeard, type NodeContext, peerView } from '../context.ts';
import { isWitness } from '../witness-role.ts';
import { goingNodes } from './leave-check.ts';

/** Round trips from one node to others, in ms. */
export type RoundTrips = Readonly<Record<string, number>>;

/** A voter as a place for the leader. */
export interface Place {
  readonly node: NodeId;
  /** It is on the site that the configuration asks for. */
  readonly isWanted: boolean;
  /** The round trip to a majority, which each write takes there; infinite: not known. */
  readonly commitMs: number;
}

/** Another place is better if a write there takes at most this share of the time, and saves this many ms. */
const BETTER_SHARE = 0.7;
const BETTER_MS = 10;
/** It must be better for this long: the node may have just returned, or the line may be busy for a moment. */
export const BETTER_FOR_MS = 300_000;
/** The same for a place on the site that the configuration asks for. */
const WANTED_FOR_MS = 30_000;

/** The voters that may lead, the best place first. */
export function bestFirst(
  voters: readonly NodeId[],
  roundTripsOf: (voter: NodeId) => RoundTrips | undefined,
  context: NodeContext,
): readonly Place[] {
  const { config } = context.state;
  const wanted = config?.options.leaderSite;
  const places = voters
    .filter((node) => !isWitness(context, node))
    .map((node): Place => {
      const measured = roundTripsOf(node) ?? {};
      const others = voters.filter((voter) => voter !== node && Object.hasOwn(measured, voter));
      const times = [0, ...others.map((voter) => measured[voter] ?? 0)].sort((a, b) => a - b);
      const commitMs = times[majority(voters.length) - 1] ?? Number.POSITIVE_INFINITY;
      const isWanted =
        config !== undefined && wanted !== undefined && siteOf(config, node) === wanted;
      return { node, isWanted, commitMs };
    });
  return places.sort(
    (a, b) =>
      Number(b.isWanted) - Number(a.isWanted) ||
      Math.round(a.commitMs) - Math.round(b.commitMs) ||
      compareText(a.node, b.node),
  );
}

/** Transfers leadership when another voter has been a clearly better place for some time. */
export class LeaderPlace {
  #betterSince: Instant | undefined;

  /** This node does not lead. */
  forget(): void {
    this.#betterSince = undefined;
  }

  /** `places`: the best one first. */
  look(places: readonly Place[], context: NodeContext): void {
    const own = places.find(({ node }) => node === context.self);
    const best = places.find(({ node }) => isAble(node, context));
    if (own === undefined || best === undefined || !isBetter(best, own)) return this.forget();
    this.#betterSince ??= context.now;
    const neededMs = best.isWanted && !own.isWanted ? WANTED_FOR_MS : BETTER_FOR_MS;
    if (msBetween(this.#betterSince, context.now) < neededMs || !isCalm(context)) return;
    this.forget();
    context.emit({ kind: 'note', note: { kind: 'better-place', own, best } });
    context.raftStep({ kind: 'transfer', to: best.node });
  }
}

function isBetter(other: Place, own: Place): boolean {
  if (other.isWanted !== own.isWanted) return other.isWanted;
  if (!Number.isFinite(own.commitMs)) return false;
  return (
    other.commitMs <= BETTER_SHARE * own.commitMs && other.commitMs + BETTER_MS <= own.commitMs
  );
}

/** Whether a voter could lead now. */
export function isAble(node: NodeId, context: NodeContext): boolean {
  return isWell(node, context) && (node === context.self || reachesAll(node, context));
}

/** Whether a member works and stays. */
export function isWell(node: NodeId, context: NodeContext): boolean {
  const member = context.state.member(node);
  if (member?.presence !== 'joined' || member.diskTrouble !== undefined) return false;
  return isHeard(context, node) && !isBehind(context, node) && !goingNodes(context).includes(node);
}

/** In both directions, as far as the heartbeats to this node show. */
function reachesAll(voter: NodeId, context: NodeContext): boolean {
  const heard = new Set(peerView(context, voter)?.hears);
  return context.state.members().every(({ node, presence }) => {
    if (node === voter || presence !== 'joined' || isWitness(context, node)) return true;
    const peer = peerView(context, node);
    return heard.has(node) && (peer?.heard !== true || peer.hears.includes(voter));
  });
}

/** A new leader would begin the wait for a lost node again. */
export function isCalm({ state }: NodeContext): boolean {
  return state.members().every(({ presence }) => presence !== 'lost');
}
