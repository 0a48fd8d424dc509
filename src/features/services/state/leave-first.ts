import type { ClusterConfig } from '../../../model/config.ts';
import { isExclusive, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { primitivesOf, resourceById } from '../../../model/resources/resources.ts';
import { relationsOf } from '../../../model/rules/relations.ts';
import {
  type ClusterStatus,
  type InstanceStatus,
  type Order,
  works,
} from '../../../model/status.ts';
import { servedParts } from './served-parts.ts';

/**
 * Time between a planned stop or demotion and its beginning. The order has taken the instance off the list of its service
 * on every node, and clients need a moment to notice that. Nothing waits after a failure, nor if clients do not get the
 * instance anyway.
 */
export class LeaveFirst {
  readonly #config: ClusterConfig;
  readonly #node: NodeId;
  /** What serves clients on this node. */
  readonly #running: ReadonlySet<ResourceId>;
  readonly #promoted: ReadonlySet<ResourceId>;
  readonly #failed: ReadonlySet<ResourceId>;

  constructor(
    config: ClusterConfig,
    node: NodeId,
    { instances }: Pick<ClusterStatus, 'instances'>,
  ) {
    this.#config = config;
    this.#node = node;
    const named = (chosen: (status: InstanceStatus) => boolean): ReadonlySet<ResourceId> =>
      new Set(instances.filter(chosen).map(({ instance }) => primitiveOf(instance)));
    this.#running = named((status) => status.node === node && works(status));
    this.#promoted = named((status) => status.node === node && status.role === 'promoted');
    // A copy that has failed elsewhere is no reason to hurry here.
    this.#failed = named(
      ({ failed, instance, node: on }) =>
        failed !== undefined && (on === node || isExclusive(instance)),
    );
  }

  msFor({ action, instance, reason }: Order): number {
    if (action !== 'stop' && action !== 'demote') return 0;
    const resource = primitiveOf(instance);
    const waits = servedParts(this.#config)
      .filter(
        ({ parts, role }) =>
          parts.includes(resource) &&
          parts.every((part) => this.#running.has(part)) &&
          (role === undefined || (role === 'promoted') === this.#promoted.has(resource)),
      )
      .map(({ service }) => service.leaveFirstMs);
    const longest = Math.max(0, ...waits);
    return longest > 0 && isPlanned(reason, this.#node) && !this.#hasFailed(resource) ? longest : 0;
  }

  /** Whether the resource, or anything that it needs, has failed: then it stops because of that. */
  #hasFailed(resource: ResourceId): boolean {
    const failed = this.#failed;
    return failed.size > 0 && [...needsOf(resource, this.#config)].some((item) => failed.has(item));
  }
}

const failures: ReadonlySet<Reason['rule']> = new Set([
  'node-lost',
  'node-unsteady',
  'failed',
  'too-many-failures',
  'backs-off',
  'blocked',
  'unusable',
  'active-twice',
  'no-quorum',
  'needs-fencing',
  'cannot-be-fenced',
  'failure-fences',
  'failure-blocks',
  'failure-stops',
  'failure-standby',
  'not-connected',
  'unanswered',
  'warm-standby',
]);

/** Whether a reason is a decision, and not the effect of a failure on that node. */
function isPlanned(reason: Reason, node: NodeId): boolean {
  if (failures.has(reason.rule)) return false;
  if (reason.rule === 'no-node') {
    const here = reason.refusals.find((refusal) => refusal.node === node);
    return here === undefined || isPlanned(here.because, node);
  }
  const isDerived = reason.rule === 'better-node' || reason.rule === 'waits-for';
  return !isDerived || reason.because === undefined || isPlanned(reason.because, node);
}

/** A resource with all that it needs, directly and indirectly. */
function needsOf(resource: ResourceId, config: ClusterConfig): ReadonlySet<ResourceId> {
  const found = new Set([resource]);
  const needs = relationsOf(config).filter(({ kind }) => kind === 'needs');
  const parts = needs.map(({ dependent, primary }) => ({
    dependents: namedBy(dependent, config),
    primaries: namedBy(primary, config),
  }));
  for (let size = 0; size < found.size; ) {
    size = found.size;
    for (const { dependents, primaries } of parts) {
      if (!dependents.some((item) => found.has(item))) continue;
      for (const primary of primaries) found.add(primary);
    }
  }
  return found;
}

/** The primitives that a name in a rule stands for. */
function namedBy(name: ResourceId, config: ClusterConfig): readonly ResourceId[] {
  const names = config.tags?.[name] ?? [name];
  return names.flatMap((item) => {
    const resource = resourceById(config, item);
    return resource === undefined ? [] : primitivesOf(resource).map(({ id }) => id);
  });
}
