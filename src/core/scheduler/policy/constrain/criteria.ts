import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { Cluster, Node, Resource } from '../read/cluster.ts';
import { topOf } from '../read/tree.ts';
import { INFINITE } from '../scores.ts';
import type { DraftConstraints } from './draft-constraints.ts';
import { applyLocation, type Location } from './locations.ts';

/** Adds the scores of nodes that do not depend on other resources. */
export function applyCriteria(draft: DraftConstraints, locations: readonly Location[]): void {
  const { cluster } = draft;
  if (cluster.options.locksOnShutdown) {
    for (const resource of cluster.resources) lockOnShutdown(draft, resource);
  }
  for (const location of locations) applyLocation(draft, location.resource, location);
  for (const resource of cluster.all) {
    if (resource.kind === 'primitive') applyStickiness(draft, resource);
  }
  for (const node of cluster.nodes) {
    if (!cluster.failures.hasAny(node)) continue;
    for (const resource of cluster.all) {
      if (resource.kind === 'primitive') applyThreshold(draft, resource, node);
    }
  }
  for (const resource of cluster.resources) applyExclusiveDiscovery(draft, resource);
}

function applyStickiness(draft: DraftConstraints, resource: Resource): void {
  const { stickiness } = resource.settings;
  const node = resource.runningOn[0];
  if (node === undefined || resource.runningOn.length !== 1 || stickiness < 1) return;
  if (!resource.isManaged || draft.frozen.has(resource)) return;
  draft.wishes.push({
    resource,
    node,
    score: stickiness,
    ...(draft.cluster.options.isSymmetric ? {} : { isConditional: true as const }),
    reason: { rule: 'stickiness', node: nodeId(node.name), score: stickiness },
  });
}

function applyThreshold(draft: DraftConstraints, resource: Resource, node: Node): void {
  const { cluster } = draft;
  if (cluster.clearing.has(`${resource.id}@${node.name}`)) return;
  if (!hasReachedThreshold(cluster, resource, node)) return;
  const banned = resource.settings.isUnique ? resource : topOf(resource);
  const reason = tooManyFailures(cluster, resource, node);
  draft.wishes.push({ resource: banned, node, score: -INFINITE, reason });
}

export function hasReachedThreshold(cluster: Cluster, resource: Resource, node: Node): boolean {
  const { migrationThreshold } = resource.settings;
  if (resource.ignoresFailure) return false;
  const count = cluster.failures.count(resource, node, true, true);
  return count > 0 && count >= migrationThreshold;
}

function tooManyFailures(cluster: Cluster, resource: Resource, node: Node): Reason {
  const { failures } = cluster;
  const timeoutS = resource.failureTimeoutS;
  const lastS = failures.lastS(resource, node);
  const last = failures.failed(resource.historyName ?? resource.id, node)?.last;
  return {
    rule: 'too-many-failures',
    resource: resourceId(resource.config.id),
    node: nodeId(node.name),
    failures: failures.count(resource, node, true, true),
    windowMs: timeoutS > 0 ? timeoutS * 1000 : undefined,
    untilMs: timeoutS > 0 && lastS > 0 ? (lastS + timeoutS) * 1000 : undefined,
    ...(last === undefined ? {} : { last: { action: last.task, text: last.text ?? '' } }),
  };
}

function applyExclusiveDiscovery(draft: DraftConstraints, resource: Resource): void {
  const { discovery, cluster } = draft;
  const id = discovery.exclusiveRule(resource);
  if (id === undefined) return;
  for (const child of resource.children) applyExclusiveDiscovery(draft, child);
  for (const node of cluster.nodes) {
    if (discovery.of(resource, node) === 'exclusive') continue;
    draft.wishes.push({
      resource,
      node,
      score: -INFINITE,
      isOwn: true,
      isConditional: true,
      reason: {
        rule: 'not-searched',
        id,
        resource: resourceId(resource.config.id),
        node: nodeId(node.name),
      },
    });
  }
}

/** A resource that ran only on a node that shuts down waits for its return. */
function lockOnShutdown(draft: DraftConstraints, resource: Resource): void {
  if (resource.kind === 'group') {
    for (const member of resource.children) lockOnShutdown(draft, member);
    return;
  }
  if (resource.kind !== 'primitive' || resource.isFenceDevice || resource.isConnection) return;
  const node = lockOf(resource);
  if (node === undefined) return;
  draft.locks.set(resource, node);
  const reason = {
    rule: 'shutdown-lock',
    resource: resourceId(resource.config.id),
    node: nodeId(node.name),
    untilMs: endOf(draft.cluster, resource),
  } as const;
  for (const other of draft.cluster.nodes) {
    if (other === node) continue;
    draft.wishes.push({ resource, node: other, score: -INFINITE, reason });
  }
}

function lockOf(resource: Resource): Node | undefined {
  if (resource.lockedTo !== undefined) {
    return resource.runningOn.length > 0 ? undefined : resource.lockedTo;
  }
  const node = resource.runningOn[0];
  if (resource.runningOn.length !== 1 || node === undefined) return undefined;
  return node.isShuttingDown && !node.isUnclean ? node : undefined;
}

function endOf({ options }: Cluster, { lockedAtS }: Resource): number | undefined {
  const { lockLimitS } = options;
  if (lockLimitS === 0 || lockedAtS === undefined) return undefined;
  return (lockedAtS + lockLimitS) * 1000;
}
