import { type ClusterConfig, defaultNode } from '../config.ts';
import type { NodeId } from '../ids.ts';
import type { MemberStatus } from '../status.ts';

/** The members that have reported that they are shared witnesses: their program cannot run resources. */
export function sharedWitnessesIn(members: Iterable<MemberStatus>): readonly NodeId[] {
  return [...members].filter(({ isSharedWitness }) => isSharedWitness).map(({ node }) => node);
}

/** Those of the nodes to which a configuration does not give the role `witness`. */
export function withoutWitnessRole(
  config: Pick<ClusterConfig, 'nodes'>,
  nodes: readonly NodeId[],
): readonly NodeId[] {
  return nodes.filter((node) => config.nodes[node]?.role !== 'witness');
}

/** The configuration in which these nodes have the role `witness`, whatever it says about them. */
export function withWitnessRole(config: ClusterConfig, nodes: readonly NodeId[]): ClusterConfig {
  const lacking = withoutWitnessRole(config, nodes);
  if (lacking.length === 0) return config;
  const settings = lacking.map((node) => {
    const own = Object.hasOwn(config.nodes, node) ? config.nodes[node] : undefined;
    return [node, { ...(own ?? defaultNode), role: 'witness' }] as const;
  });
  return { ...config, nodes: { ...config.nodes, ...Object.fromEntries(settings) } };
}
