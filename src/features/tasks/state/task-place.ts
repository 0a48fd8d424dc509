import type { ClusterConfig, PrimitiveConfig, Rule } from '../../../model/config.ts';
import { type NodeId, type ResourceId, resourceId } from '../../../model/ids.ts';
import { hasCapacity } from '../../../model/rules/capacity.ts';
import type { LeaderAround } from '../../../sections/section.ts';
import { type ServiceFacts, servingNodes } from '../model/task-service.ts';
import { type SpreadNode, type TaskConfig, type TaskStatus, tasksById } from '../model.ts';
import { type NodeUse, usesOfRuns } from './task-uses.ts';

/** Resources are placed first, then the runs that are under way, then further runs. */
const PRIORITY = -1_000_000;

/**
 * Nodes for tasks that are due, by the rules of the configuration and with the capacity that resources and the runs of
 * `active` leave. Those that can run nowhere now are left out.
 */
export function placeTasks(
  tasks: readonly TaskConfig[],
  active: readonly TaskStatus[],
  { config, place, facts }: LeaderAround,
): readonly { readonly task: ResourceId; readonly node: NodeId }[] {
  // In maintenance the cluster starts nothing.
  if (config.options.maintenance) return [];
  const names = new Set(tasks.map(({ id }) => id));
  const rules = [
    ...(config.taskRules ?? []).filter((rule) => names.has(taskOf(rule))),
    ...tasks.flatMap((task) => serviceRules(task, config, facts)),
  ];
  const hasUses = tasks.some(({ uses }) => uses !== undefined);
  const present = runsAsResources(hasUses ? usesOfRuns(active, config) : []);
  const placed = place(
    [...present.resources, ...tasks.map(asResource)],
    [...present.rules, ...rules],
  );
  return placed.flatMap(({ resource, node }) =>
    node === undefined || !names.has(resource) ? [] : [{ task: resource, node }],
  );
}

/** The rule that keeps a task on the nodes of its service. */
export function serviceRules(
  { id, service }: TaskConfig,
  config: ClusterConfig,
  facts: () => ServiceFacts,
): readonly (Rule & { readonly kind: 'only' })[] {
  if (service === undefined) return [];
  const nodes = servingNodes(resourceId(service), config, facts());
  return [{ kind: 'only', id: `${id}.service`, resource: id, nodes }];
}

/** The runs that are under way as the scheduler counts them: like resources that may run on their node alone. */
export function runsAsResources(uses: readonly NodeUse[]): {
  readonly resources: readonly PrimitiveConfig[];
  readonly rules: readonly Rule[];
} {
  const runs = uses.map((use, i) => ({ ...use, id: resourceId(`${use.task}.run${i}`) }));
  return {
    resources: runs.map((run) => ({ ...asResource(run), meta: { priority: PRIORITY + 1 } })),
    rules: runs.map(({ id, node }) => {
      return { kind: 'only', id: `${id}.only`, resource: id, nodes: [node] };
    }),
  };
}

/**
 * The nodes on which the rules allow each task now, for its parts. A node without the capacity for one is left out; what is
 * free there changes all the time, so each node itself counts the parts that fit (`node/part-room.ts`).
 */
export function openNodes(
  tasks: readonly ResourceId[],
  { config, place, members, facts }: LeaderAround,
): ReadonlyMap<ResourceId, readonly Pick<SpreadNode, 'node' | 'incarnation'>[]> {
  const joined = members().filter(({ presence }) => presence === 'joined');
  const isServed = (task: ResourceId, node: NodeId): boolean => {
    const own = tasksById(config).get(task);
    return !own || serviceRules(own, config, facts).every(({ nodes }) => nodes.includes(node));
  };
  // The scheduler chooses one node for each resource: so it is asked for one that may run on that node alone.
  const asked = config.options.maintenance
    ? []
    : tasks.flatMap((task) =>
        joined
          .filter(({ node }) => hasCapacity(config, tasksById(config).get(task)?.uses, node))
          .filter(({ node }) => isServed(task, node))
          .map(({ node, incarnation }) => {
            return { task, node, incarnation, id: resourceId(`${task}.${node}`) };
          }),
      );
  const rules = asked.flatMap(({ task, node, id }): readonly Rule[] => [
    { kind: 'only', id: `${id}.only`, resource: id, nodes: [node] },
    ...(config.taskRules ?? [])
      .filter((rule) => taskOf(rule) === task)
      .map((rule) => ruleFor(id, rule)),
  ]);
  const assignments = asked.length === 0 ? [] : place(asked.map(asResource), rules);
  const found = new Set(
    assignments.flatMap(({ resource, node }) => (node === undefined ? [] : [resource])),
  );
  const open = asked.filter(({ id }) => found.has(id));
  return new Map(
    tasks.map((task) => [
      task,
      open
        .filter((item) => item.task === task)
        .map(({ node, incarnation }) => ({ node, incarnation })),
    ]),
  );
}

function ruleFor(id: ResourceId, rule: Rule): Rule {
  const own = { id: `${id}.${rule.id}` };
  if (rule.kind === 'colocation') return { ...rule, ...own, dependent: id };
  return 'resource' in rule ? { ...rule, ...own, resource: id } : rule;
}

/** A task as the scheduler places it: like a resource that runs nowhere yet. */
export function asResource({ id, uses }: Pick<TaskConfig, 'id' | 'uses'>): PrimitiveConfig {
  const operations = { startTimeoutMs: 1000, stopTimeoutMs: 1000, monitors: [] };
  return {
    kind: 'primitive',
    id,
    agent: { kind: 'process' },
    parameters: {},
    operations,
    ...(uses === undefined ? { meta: {} } : { meta: { priority: PRIORITY }, uses }),
  };
}

/** The task that a rule places. */
export function taskOf(rule: Rule): ResourceId {
  switch (rule.kind) {
    case 'location':
    case 'condition':
    case 'only':
      return rule.resource;
    case 'colocation':
      return rule.dependent;
    default:
      return '' as ResourceId; // Others are refused for tasks.
  }
}
