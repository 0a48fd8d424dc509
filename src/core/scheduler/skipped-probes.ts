/**
 * Where the configuration turns probes off, an instance whose state is unknown counts as stopped. So it is not probed,
 * and nothing waits for its probe. The log still has no status for it: the probe follows when the setting is removed.
 *
 * Instances that the cluster itself may have started there remain unknown, and are probed in any case.
 */

import { mayOverlap } from '../../model/fencing/takeover-needs.ts';
import type { Snapshot } from '../../model/plan.ts';
import { configInput } from './config-input/config-input.ts';
import { stopped } from './facts.ts';
import type { NodeView } from './nodes.ts';
import { readConstraints } from './policy/constrain/read-constraints.ts';
import { readCluster } from './policy/read/read-cluster.ts';
import type { AssumeStopped } from './units.ts';

export function skippedProbes(snapshot: Snapshot, nodes: readonly NodeView[]): AssumeStopped {
  const { config, status, unconfirmed } = snapshot;
  if (unconfirmed === undefined) return (_part, _instance, locals) => locals;
  const doubted = new Set(unconfirmed.map(({ instance, node }) => `${instance} ${node}`));
  const byRule = skippedByRules(snapshot, nodes);
  return ({ primitive, settings }, instance, locals) => {
    // One of two nodes may have started it alone, without a record in the log.
    if (nodes.length === 2 && mayOverlap(settings, status.level)) return locals;
    const isSkipped = ({ id }: NodeView): boolean =>
      !config.options.probes ||
      config.nodes[id]?.probes === false ||
      byRule.get(primitive.id)?.has(id) === true;
    return locals.map((local, index) => {
      const { state, order } = local;
      const node = nodes[index];
      if (state !== 'unknown' || node === undefined || !isSkipped(node)) return local;
      if (order?.action === 'start') return { ...stopped, order };
      return order !== undefined || doubted.has(`${instance} ${node.id}`) ? local : stopped;
    });
  };
}

/** The names of the nodes on which rules forbid probes, by primitive. The policy reads the rules. */
function skippedByRules(
  { config, status, wallMs }: Snapshot,
  nodes: readonly NodeView[],
): ReadonlyMap<string, ReadonlySet<string>> {
  const { input } = configInput(config, wallMs);
  const constraints = input.constraints.filter(
    (item) => item.kind === 'location' && item.discovery !== 'always',
  );
  const skipped = new Map<string, ReadonlySet<string>>();
  if (constraints.length === 0) return skipped;
  const configured = new Map(input.nodes.map((node) => [node.name, node.attributes]));
  const cluster = readCluster({
    ...input,
    constraints,
    nodes: nodes.map(({ id, attributes }) => ({
      id,
      name: id,
      kind: 'member',
      attributes: { ...configured.get(id), ...status.kept?.[id], ...attributes },
      utilization: {},
    })),
    nowS: Math.floor(wallMs / 1000),
    isQuorate: true,
    tickets: [],
    states: [],
    leader: undefined,
  });
  const { discovery } = readConstraints(cluster);
  for (const resource of cluster.byId.values()) {
    if (resource.kind !== 'primitive' || skipped.has(resource.config.id)) continue;
    const wanted = discovery.exclusiveRule(resource) === undefined ? 'always' : 'exclusive';
    const others = cluster.nodes.filter((node) => discovery.of(resource, node) !== wanted);
    skipped.set(resource.config.id, new Set(others.map(({ name }) => name)));
  }
  return skipped;
}
