import type { ClusterState } from '../core/store/cluster-state.ts';
import { type InstanceId, instanceId, type NodeId, primitiveOf } from '../model/ids.ts';
import { isKept, isOnlyDemoted } from '../model/lease/lease-lost.ts';
import { mayRunAlone } from '../model/lease/runs-alone.ts';
import { twoNodeLack } from '../model/quorum/two-node.ts';
import { cloneShapeOf, isBound } from '../model/resources/clone-shape.ts';
import { allPrimitives, primitiveById } from '../model/resources/resources.ts';
import type { DryRun } from './dry-run.ts';
import { type InstancePlaces, type Place, placesFrom, placesOf } from './instance-places.ts';

/** What becomes of the majority when nodes fail. */
export type QuorumFate =
  | { readonly kind: 'stays' }
  /** Two-node mode: the other node fences its peer, and then decides alone. */
  | { readonly kind: 'regained' }
  /** `alone`: the node of a pair that has no vote, and continues with what may overlap. */
  | { readonly kind: 'lost'; readonly left: readonly NodeId[]; readonly alone: NodeId | undefined };

export function quorumFate(voters: readonly NodeId[], { state, config }: DryRun): QuorumFate {
  const left = voters.filter((voter) => isJoined(state, voter) && !state.member(voter)?.behind);
  if (left.length * 2 > voters.length) return { kind: 'stays' };
  const nodes = state.members().map(({ node }) => node);
  if (config.options.twoNode) {
    const canFence = twoNodeLack(config, nodes) === undefined;
    const isRegained = canFence && voters.length === 2 && left.length === 1;
    return isRegained ? { kind: 'regained' } : { kind: 'lost', left, alone: undefined };
  }
  const hasWork = allPrimitives(config).some(({ id }) =>
    mayRunAlone(instanceId(id), config, state.level),
  );
  const isPair = nodes.length === 2 && voters.length === 1;
  const alone = isPair && hasWork ? nodes.find((node) => isJoined(state, node)) : undefined;
  return { kind: 'lost', left, alone };
}

/** What the remaining nodes still run when their leases have ended. */
export function afterTheLeaseEnds(dryRun: DryRun, alone?: NodeId): InstancePlaces {
  const running = Object.entries(placesOf(dryRun.state)).flatMap(([name, places]) => {
    const present = places.filter(({ node }) => isJoined(dryRun.state, node));
    const left = placesLeft(instanceId(name), present, dryRun, alone !== undefined);
    return left.length === 0 ? [] : ([[name, left]] as const);
  });
  return placesFrom(new Map(running));
}

function placesLeft(
  instance: InstanceId,
  places: readonly Place[],
  { config, state }: DryRun,
  isAlone: boolean,
): readonly Place[] {
  const id = primitiveOf(instance);
  if (config.options.onLeaseLost === 'keep' || isKept(config, id)) return places;
  if (isAlone && mayRunAlone(instance, config, state.level)) return places;
  const nodes = state.members().map(({ node }) => node);
  const shape = cloneShapeOf(config, id, nodes);
  if (!isBound(instance, shape)) return places;
  const primitive = primitiveById(config, id);
  const isDemoted = primitive !== undefined && isOnlyDemoted(config, primitive, shape);
  return isDemoted ? places.map(({ node }) => ({ node, role: 'started' })) : [];
}

function isJoined(state: ClusterState, node: NodeId): boolean {
  return state.member(node)?.presence === 'joined';
}
