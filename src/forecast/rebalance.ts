import { ClusterState } from '../core/store/cluster-state.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { NodeId, ResourceId } from '../model/ids.ts';
import { allPrimitives, primitivesOf, resourceById } from '../model/resources/resources.ts';
import type { SavedState } from '../model/saved-state.ts';
import { endOf, guardOf } from './ask-guard.ts';
import type { Change } from './changes.ts';
import { type Forecast, forecast } from './forecast.ts';
import { type InstancePlaces, placesIn } from './instance-places.ts';
import { noQuestion, type Question } from './question.ts';

export interface RebalanceMove {
  readonly resource: ResourceId;
  readonly from: NodeId;
  readonly to: NodeId;
}

/** Each further move needs a forecast with all earlier ones. */
export const REBALANCE_MOVES_MAX = 50;

interface Candidate extends RebalanceMove {
  /** How many resources move with it. */
  readonly size: number;
  /** A rule or the capacities of the nodes speak for it, whatever the numbers of resources are. */
  readonly isWanted: boolean;
}

/**
 * The moves that spread the resources. Without the stickiness of the cluster the scheduler would also exchange resources
 * between equal nodes, and each move is an outage: so only those of its moves count that improve something.
 */
export function rebalanceMoves(saved: SavedState): readonly RebalanceMove[] {
  const { config } = ClusterState.fromImage(saved.image);
  if (config === undefined) return [];
  const moves: RebalanceMove[] = [];
  const untouched = forecast(saved, noQuestion);
  const guard = guardOf(saved);
  let places = untouched.after;
  const left = new Set(candidates(saved, config, places));
  while (moves.length < REBALANCE_MOVES_MAX) {
    const loads = loadsOf(config, places);
    const gain = ({ from, to, size }: Candidate): number =>
      (loads.get(from) ?? 0) - (loads.get(to) ?? 0) - size;
    const [best] = [...left]
      .filter((it) => nodeOf(config, places, it.resource) === it.from)
      .filter((it) => it.isWanted || gain(it) > 0)
      .toSorted((a, b) => Number(b.isWanted) - Number(a.isWanted) || gain(b) - gain(a));
    if (best === undefined) break;
    left.delete(best);
    const move = { resource: best.resource, from: best.from, to: best.to };
    const tried = forecast(saved, { ...noQuestion, ...withMoves([...moves, move]) });
    const isBetter = best.isWanted || unevenness(loadsOf(config, tried.after)) < unevenness(loads);
    const hasArrived = nodeOf(config, tried.after, move.resource) === move.to;
    if (!isBetter || !hasArrived || disturbs(tried, untouched)) continue;
    if (guard.againstShift({ before: endOf(untouched), after: endOf(tried), isOfNode: false }))
      continue;
    moves.push(move);
    places = tried.after;
  }
  return moves;
}

function candidates(
  saved: SavedState,
  config: ClusterConfig,
  places: InstancePlaces,
): readonly Candidate[] {
  const free = { ...config, options: { ...config.options, stickiness: 0 } };
  const { after, changes } = forecast(saved, { ...noQuestion, config: free });
  const byCapacity = config.options.placement === 'balanced';
  const preferred = new Set(changes.filter(isByRule).map(({ resource }) => resource));
  return config.resources.flatMap((resource) => {
    const [from, to] = [places, after].map((all) => nodeOf(config, all, resource.id));
    if (from === undefined || to === undefined || from === to) return [];
    const parts = primitivesOf(resource);
    const isWanted = parts.some(({ id, uses }) => preferred.has(id) || (byCapacity && uses));
    return [{ resource: resource.id, from, to, size: parts.length, isWanted }];
  });
}

function isByRule({ reason }: Change): boolean {
  return reason?.rule === 'better-node' && reason.because?.rule === 'location';
}

export function withMoves(moves: readonly RebalanceMove[]): Partial<Question> {
  const commands = moves.map(
    ({ resource, to }) => ({ kind: 'wish', wish: { kind: 'move', resource, to }, by: '' }) as const,
  );
  return { commands };
}

/** The cluster would not come to rest, would lose a copy, or make another copy the primary. An even load is not worth that. */
function disturbs(tried: Forecast, untouched: Forecast): boolean {
  const unrest = ({ unfulfilled, steps }: Forecast): number =>
    unfulfilled.length + steps.filter(({ action }) => action === 'demote').length;
  return tried.end.kind !== 'rest' || unrest(tried) > unrest(untouched);
}

/** Undefined for what has copies, or does not run. */
function nodeOf(config: ClusterConfig, places: InstancePlaces, id: ResourceId): NodeId | undefined {
  const resource = resourceById(config, id);
  if (resource?.kind !== 'primitive' && resource?.kind !== 'group') return undefined;
  return primitivesOf(resource).flatMap((part) => placesIn(places, part.id))[0]?.node;
}

/** The number of resources on each node, without copies: those are everywhere. */
function loadsOf(config: ClusterConfig, places: InstancePlaces): ReadonlyMap<NodeId, number> {
  const loads = new Map<NodeId, number>();
  for (const { id } of allPrimitives(config)) {
    for (const { node } of placesIn(places, id)) loads.set(node, (loads.get(node) ?? 0) + 1);
  }
  return loads;
}

function unevenness(loads: ReadonlyMap<NodeId, number>): number {
  return [...loads.values()].reduce((sum, load) => sum + load ** 2, 0);
}
