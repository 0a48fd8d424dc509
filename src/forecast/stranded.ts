import { ClusterState } from '../core/store/cluster-state.ts';
import type { ClusterConfig } from '../model/config.ts';
import { instanceId, type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import type { Stranded } from '../model/quorum/without-failover.ts';
import { primitivesOf } from '../model/resources/resources.ts';
import { stoppedWith } from '../model/rules/stopped-with.ts';
import type { SavedState } from '../model/saved-state.ts';
import { forecast } from './forecast.ts';
import { type InstancePlaces, placesOf } from './instance-places.ts';
import { noQuestion } from './question.ts';

/** Of larger clusters only the nodes with the most resources of their own are tried: each takes several plans. */
const TRIED_MAX = 16;

/**
 * The resources that run on one node only, and would run nowhere after its failure. Those that follow a promoted copy are
 * left out: its agents choose the next primary only after the failure.
 */
export function strandedByFailures(saved: SavedState, config: ClusterConfig): readonly Stranded[] {
  const state = ClusterState.fromImage(saved.image);
  const unknown = followingPromotions(config);
  const single = [...nodesByPrimitive(placesOf(state))].flatMap(([id, [node, second]]) =>
    node === undefined || second !== undefined || unknown.has(id) ? [] : [{ id, node }],
  );
  return [...Map.groupBy(single, ({ node }) => node)]
    .filter(([node]) => state.member(node)?.presence === 'joined')
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, TRIED_MAX)
    .flatMap(([node, own]) => {
      const after = nodesByPrimitive(forecast(saved, { ...noQuestion, fail: [node] }).after);
      const lost = new Set(
        own
          .map(({ id }) => id)
          .filter((id) => (after.get(id) ?? []).every((other) => other === node)),
      );
      return config.resources
        .filter((resource) => primitivesOf(resource).some(({ id }) => lost.has(id)))
        .map(({ id }) => ({ resource: id, node }));
    });
}

/** The primitives of promotable clones, and all that cannot run without them. */
export function followingPromotions(config: ClusterConfig): ReadonlySet<ResourceId> {
  const promotable = config.resources.filter(
    (item) => item.kind === 'clone' && item.promotable !== undefined,
  );
  return new Set(stoppedWith(config, promotable.flatMap(primitivesOf)).map(({ id }) => id));
}

function nodesByPrimitive(places: InstancePlaces): ReadonlyMap<ResourceId, readonly NodeId[]> {
  const found = new Map<ResourceId, readonly NodeId[]>();
  for (const [instance, list] of Object.entries(places)) {
    const id = primitiveOf(instanceId(instance));
    found.set(id, [...new Set([...(found.get(id) ?? []), ...list.map(({ node }) => node)])]);
  }
  return found;
}
