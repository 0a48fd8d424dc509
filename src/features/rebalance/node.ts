import type { FeatureNode } from '../../core/node/feature-node.ts';
import { type ClusterConfig, defaultNode, type ResourceConfig } from '../../model/config.ts';
import type { NodeId } from '../../model/ids.ts';
import { dataTies } from '../../model/local-data/data-ties.ts';
import { lacksOf } from '../../model/readiness/lacks.ts';
import { allPrimitives, primitivesOf } from '../../model/resources/resources.ts';
import { ruleNames } from '../../model/rules/rule-names.ts';
import type { ClusterStatus } from '../../model/status.ts';
import type { Imbalance } from './problems.ts';

/** Two resources on one node are what most pairs are meant to have. */
const RESOURCES_MIN = 3;

export const featureNode: FeatureNode = {
  report({ state }) {
    const imbalance = state.actingConfig && imbalanceOf(state.actingConfig, state.facts());
    return imbalance === undefined ? {} : { imbalance };
  },
};

/** It does not run the scheduler, so it counts only resources and nodes about which nothing special is configured or known. */
function imbalanceOf(config: ClusterConfig, facts: ClusterStatus): Imbalance | undefined {
  const { maintenance, symmetric, placement } = config.options;
  if (config.resources.length < RESOURCES_MIN || facts.orders.length > 0) return undefined;
  if (maintenance || !symmetric || placement !== 'default' || config.defaults) return undefined;
  const running = facts.instances.filter(({ role }) => role !== 'stopped');
  const places = new Map(running.map(({ instance, node }): [string, NodeId] => [instance, node]));
  const working = new Set(allPrimitives(config).map(({ id }) => places.get(id)));
  const usual = usualNodes(config, facts);
  const idle = [...usual].find((node) => !working.has(node));
  if (idle === undefined) return undefined;
  const tied = new Set(dataTies(config, facts).map(({ user }) => user.unit));
  const nodes = freeResources(config)
    .filter(({ id }) => !tied.has(id))
    .flatMap(
      (resource) => primitivesOf(resource).flatMap(({ id }) => places.get(id) ?? [])[0] ?? [],
    )
    .filter((node) => usual.has(node));
  const [most] = [...Map.groupBy(nodes, (node) => node)].toSorted(
    (a, b) => b[1].length - a[1].length,
  );
  if (most === undefined || most[1].length < RESOURCES_MIN) return undefined;
  return { idle, busy: most[0], resources: most[1].length };
}

function usualNodes({ nodes }: ClusterConfig, { members, failures }: ClusterStatus): Set<NodeId> {
  const troubled = new Set([...failures, ...lacksOf(members)].map(({ node }) => node));
  const usual = members.filter(({ node, presence, behind, lossesMs = [], attributes = {} }) => {
    const { standby, maintenance, role } = Object.hasOwn(nodes, node)
      ? (nodes[node] ?? defaultNode)
      : defaultNode;
    const isOut = standby || maintenance || role === 'witness' || lossesMs.length > 1;
    const isJudged = Object.keys(attributes).some((name) => name.startsWith('#health'));
    return presence === 'joined' && !behind && !isOut && !isJudged && !troubled.has(node);
  });
  return new Set(usual.map(({ node }) => node));
}

function freeResources({ resources, rules, tags = {} }: ClusterConfig): readonly ResourceConfig[] {
  const named = rules.filter(({ kind }) => kind !== 'order').flatMap(ruleNames);
  const bound = new Set<string | undefined>(
    named.flatMap((name) => (Object.hasOwn(tags, name) ? (tags[name] ?? []) : [name])),
  );
  return resources.filter(
    (resource) =>
      (resource.kind === 'primitive' || resource.kind === 'group') &&
      primitivesOf(resource).every(({ template }) => !bound.has(template)) &&
      [resource, ...primitivesOf(resource)].every(
        ({ id, meta, variants, inside }) =>
          !bound.has(id) &&
          [variants, inside, meta.stickiness].every((it) => it === undefined) &&
          meta.managed !== false &&
          meta.maintenance !== true,
      ),
  );
}
