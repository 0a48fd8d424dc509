import type { Cluster, Node, Resource } from '../../../core/scheduler/policy/read/cluster.ts';
import { exits, isLastFailure, isProbe, type OperationHistory, statuses } from './operation.ts';

/** A configured resource on a node. */
export interface Subject {
  /** The cluster with its failure counts, and without instances. */
  readonly cluster: Cluster;
  readonly node: Node;
  readonly resource: Resource;
}

export interface Expiry {
  /** The record is older than the failure window, and a failure in it may be ignored. */
  readonly isOld: boolean;
  /** The failure count of the resource on this node is out of date. */
  readonly clearsFailures: boolean;
}

/** Exit codes of a probe that found no fault. */
const trueAnswers: readonly number[] = [
  exits.ok,
  exits.notRunning,
  exits.promoted,
  exits.degraded,
  exits.degradedPromoted,
];

/** `subject` is undefined for a resource that is not configured: it has no failure window. */
export function expiryOf(operation: OperationHistory, subject: Subject | undefined): Expiry {
  const { task, status, exitCode, definition } = operation;
  if (status === statuses.notInstalled) return { isOld: false, clearsFailures: false };
  if (subject !== undefined && isBeyondWindow(operation, subject)) {
    const { cluster, node, resource } = subject;
    const isOld = !isProbe(operation) || !trueAnswers.includes(exitCode);
    if (cluster.failures.count(resource, node, false) === 0) {
      const reconnects = resource.settings.reconnectMs > 0;
      return { isOld, clearsFailures: reconnects && isLastFailure(operation) };
    }
    // Failures expire together, with the newest one.
    if (cluster.failures.count(resource, node, true) === 0) return { isOld, clearsFailures: true };
  }
  // Other parameters may have repaired it.
  const isChanged = definition !== 'same' && (task === 'start' || task === 'monitor');
  return { isOld: false, clearsFailures: isChanged && isLastFailure(operation) };
}

function isBeyondWindow(operation: OperationHistory, subject: Subject): boolean {
  const { cluster, node, resource } = subject;
  const { changedAtS } = operation;
  if (resource.failureTimeoutS === 0 || changedAtS === undefined) return false;
  const isOver = cluster.input.nowS >= changedAtS + resource.failureTimeoutS;
  return isOver && !cluster.failures.isBlocking(resource, node) && !awaitsReset(operation, subject);
}

/** The failure of a lost connection to a remote node is cleared only after its fencing. */
function awaitsReset(operation: OperationHistory, { cluster, resource }: Subject): boolean {
  if (resource.settings.reconnectMs === 0 || cluster.options.fencing === 'off') return false;
  if (operation.task !== 'monitor' || operation.intervalMs === 0) return false;
  const remote = cluster.nodeByName.get(resource.id);
  return remote !== undefined && !remote.wasFenced;
}
