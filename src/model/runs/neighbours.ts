import type { ClusterConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { primitivesOf } from '../resources/resources.ts';
import { primitivesNamed } from '../rules/primitives-named.ts';
import { type Relation, relationsOf } from '../rules/relations.ts';

/** For each primitive its direct neighbours. */
type Edges = ReadonlyMap<ResourceId, readonly ResourceId[]>;

export interface Neighbours {
  readonly dependents: Edges;
  readonly prerequisites: Edges;
}

type Pair = readonly [dependent: ResourceId, prerequisite: ResourceId];

/** The order of stops, by groups and order rules: dependents come first. */
export function stopOrderOf(config: ClusterConfig): Neighbours {
  const rules = config.rules.filter((rule) => {
    if (rule.kind !== 'order' && rule.kind !== 'order-sets') return false;
    return rule.symmetrical || (rule.kind === 'order' && rule.restart === false);
  });
  return neighboursIn(pairsOf(config, relationsOf({ ...config, rules })));
}

/** Computed once for each configuration, which never changes. */
const placed = new WeakMap<ClusterConfig, Neighbours>();

/** What influences the place or the role of a primitive. The members of a group all depend on each other. */
export function influencesOf(config: ClusterConfig): Neighbours {
  const known = placed.get(config);
  if (known !== undefined) return known;
  const inGroups = config.resources.flatMap((resource) =>
    primitivesOf(resource).map(({ id }, at, all): Pair => [id, all.at(at - 1)?.id ?? id]),
  );
  const byRules = pairsOf(config, relationsOf({ resources: [], rules: config.rules }));
  const found = neighboursIn([...inGroups, ...byRules]);
  placed.set(config, found);
  return found;
}

/** These primitives, and all that the edges lead to in any number of steps. */
export function reachedFrom(
  first: Iterable<ResourceId>,
  ...edges: readonly Edges[]
): ReadonlySet<ResourceId> {
  const reached = new Set(first);
  for (const id of reached) {
    for (const next of edges.flatMap((it) => it.get(id) ?? [])) reached.add(next);
  }
  return reached;
}

function pairsOf(config: ClusterConfig, relations: readonly Relation[]): readonly Pair[] {
  return relations.flatMap(({ dependent, primary, rule }): readonly Pair[] => {
    if (rule === undefined) return [[dependent, primary]];
    const firsts = primitivesNamed(config, primary);
    return primitivesNamed(config, dependent).flatMap((then) =>
      firsts.map(({ id }): Pair => [then.id, id]),
    );
  });
}

function neighboursIn(pairs: readonly Pair[]): Neighbours {
  const edges = (from: 0 | 1, to: 0 | 1): Edges =>
    new Map(
      [...Map.groupBy(pairs, (pair) => pair[from])].map(([id, own]) => [
        id,
        [...new Set(own.map((pair) => pair[to]))],
      ]),
    );
  return { dependents: edges(1, 0), prerequisites: edges(0, 1) };
}
