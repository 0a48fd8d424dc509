import { INFINITY_SCORE, type PrimitiveConfig, type Rule } from '../../../model/config.ts';
import { instanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Assignment, Snapshot } from '../../../model/plan.ts';
import { copyKey, leftOutCopies } from '../../../model/resources/fitness.ts';
import { resourceContains } from '../../../model/resources/resources.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import { schedule } from '../../scheduler/schedule.ts';

/**
 * The nodes on which the scheduler would start further resources now. The others stay where they are: they have no say in
 * that, and the answer is not a plan for them.
 */
export function placeBeside(
  snapshot: Snapshot,
  resources: readonly PrimitiveConfig[],
  rules: readonly Rule[],
): readonly Assignment[] {
  const { config, status } = snapshot;
  const members = status.members.filter(({ presence }) => presence === 'joined');
  const stopped = resources.flatMap(({ id }) =>
    members.map(({ node }): InstanceStatus => {
      const unset = { assignment: undefined, failed: undefined, blocked: undefined };
      return { instance: instanceId(id), node, role: 'stopped', sinceMs: 0, ...unset };
    }),
  );
  // A node on soft standby gets new resources only while it is needed for others.
  const isInUse = (name: string): boolean =>
    status.instances.some(({ node, role }) => node === name && role !== 'stopped');
  const nodes = Object.entries(config.nodes).map(([name, node]) => {
    const softStandby = node.softStandby === true && isInUse(name);
    return [name, { ...node, standby: node.standby || node.maintenance, softStandby }];
  });
  const { assignments, actions } = schedule({
    ...snapshot,
    config: {
      ...config,
      nodes: Object.fromEntries(nodes),
      resources: [...config.resources, ...resources],
      rules: [...config.rules, ...rules.map(withoutInfluence), ...awayFromUnfit(rules, snapshot)],
    },
    status: { ...status, instances: [...status.instances, ...stopped] },
  });
  const names = new Set<ResourceId>(resources.map(({ id }) => id));
  const blocked = new Set(
    actions.flatMap(({ instance, blockedBy }) => (blockedBy === undefined ? [] : [instance])),
  );
  return assignments
    .filter(({ resource }) => names.has(resource))
    .map((assignment): Assignment => {
      // The scheduler allows a node that is behind for the companions of resources that are there.
      const { node, behind } = members.find((member) => member.node === assignment.node) ?? {};
      if (node !== undefined && behind !== undefined) {
        const reason = { rule: 'node-behind', node, cause: behind.cause } as const;
        return { ...assignment, node: undefined, reason };
      }
      return blocked.has(assignment.instance) ? { ...assignment, node: undefined } : assignment;
    });
}

/** What is placed with a clone runs with a copy that is in use. */
function awayFromUnfit(rules: readonly Rule[], { config, status }: Snapshot): readonly Rule[] {
  const leftOut = leftOutCopies(status);
  if (leftOut.size === 0) return [];
  const copies = status.instances.filter((copy) => leftOut.has(copyKey(copy)));
  return rules.flatMap((rule): readonly Rule[] => {
    if (rule.kind !== 'colocation' || rule.score <= 0) return [];
    const { id, dependent: resource, primary } = rule;
    return copies
      .filter(({ instance }) => resourceContains(config, primary, primitiveOf(instance)))
      .map(({ node }): Rule => {
        const score = -INFINITY_SCORE;
        return { kind: 'location', id: `${id}-${node}`, resource, node, score };
      });
  });
}

/** The resource that a new one is placed with must not move for it. */
function withoutInfluence(rule: Rule): Rule {
  return rule.kind === 'colocation' ? { ...rule, influence: false } : rule;
}
