import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import { currentNode } from '../assign/view.ts';
import { effects } from '../constrain/constraints.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { isRemote } from '../read/tree.ts';
import { roles } from '../roles.ts';
import type { Action } from './action.ts';
import { taskOf, tieTasks } from './actions.ts';
import type { Workbench } from './workbench.ts';

const { own, blocksThen, impliesThen, impliesFirst, ordered } = effects;

/** Actions on a remote node wait for the start of its connection, and end before its stop. */
export function orderRemoteActions(bench: Workbench): void {
  if (!bench.cluster.hasRemoteNodes) return;
  for (const action of [...bench.actions]) {
    const { resource, node } = action;
    if (resource === undefined || node === undefined || node.kind !== 'remote') continue;
    const { connection } = node;
    if (action.isPseudo || connection === undefined) continue;
    if (action.task === 'start') {
      for (const other of bench.of(resource).actions) {
        if (other.task !== 'stop' || other.node === node) continue;
        tieTasks(bench, taskOf(connection, 'start'), other, ordered);
      }
    }
    if (connection.container === undefined) orderOverRemote(bench, action, node, connection);
    else orderOverGuest(bench, action, node, connection, connection.container);
  }
}

/** A remote node whose connection has failed for good cannot be probed: only fencing shows that nothing runs there. */
export function fenceUnreachable(bench: Workbench): void {
  const { hasRemoteNodes, nodes, options } = bench.cluster;
  if (!hasRemoteNodes || !options.probes) return;
  for (const node of nodes) {
    const { connection } = node;
    if (connection === undefined || !isRemote(node) || bench.isOnline(node)) continue;
    if (connectionState(bench, node, connection) === 'failed') {
      bench.markForFencing(node, gone(node, connection));
    }
  }
}

function startThen(bench: Workbench, first: Resource, then: Action, extra: number): void {
  tieTasks(bench, taskOf(first, 'start'), then, own | blocksThen | extra);
}

function thenStop(bench: Workbench, first: Action, then: Resource, extra: number): void {
  tieTasks(bench, first, taskOf(then, 'stop'), own | extra);
}

type ConnectionState = 'unknown' | 'alive' | 'resting' | 'failed' | 'stopped';

function connectionState(bench: Workbench, node: Node, connection: Resource): ConnectionState {
  const host = currentNode(bench, connection);
  const { nextRole, nextNode, isFailed, partialSource, partialTarget } = bench.of(connection);
  if (nextRole === roles.stopped || nextNode === undefined) {
    if (host !== undefined && bench.isUnclean(host)) return 'failed';
    if (!isFailed) return 'stopped';
    const mayComeBack =
      nextRole === roles.stopped &&
      connection.settings.reconnectMs > 0 &&
      node.wasFenced &&
      !node.isShuttingDown;
    return mayComeBack ? 'unknown' : 'failed';
  }
  if (host === undefined) return 'unknown';
  if (bench.isUnclean(host) || !bench.isOnline(host)) return 'resting';
  const isBetween =
    connection.runningOn.length > 1 && partialSource !== undefined && partialTarget !== undefined;
  return isBetween ? 'resting' : 'alive';
}

function gone(node: Node, connection: Resource): Reason {
  return {
    rule: 'remote-offline',
    node: nodeId(node.name),
    connection: resourceId(connection.id),
  };
}

function orderOverRemote(bench: Workbench, action: Action, node: Node, connection: Resource): void {
  const state = connectionState(bench, node, connection);
  switch (action.task) {
    case 'start':
    case 'promote':
      startThen(bench, connection, action, state === 'failed' ? impliesThen : 0);
      return;
    case 'stop':
    case 'migrate_to':
    case 'migrate_from':
      if (state === 'alive') thenStop(bench, action, connection, impliesFirst);
      else if (state === 'failed') bench.markForFencing(node, gone(node, connection));
      else if (bench.of(connection).nextRole === roles.stopped) {
        thenStop(bench, action, connection, impliesFirst);
      } else startThen(bench, connection, action, 0);
      return;
    case 'demote':
      if (state === 'resting' || state === 'unknown') startThen(bench, connection, action, 0);
      return;
    default:
  }
  if (action.task === 'monitor' && state === 'failed') {
    bench.markForFencing(node, gone(node, connection));
  }
  if (currentNode(bench, connection) !== undefined && state === 'stopped') {
    thenStop(bench, action, connection, blocksThen);
  } else startThen(bench, connection, action, 0);
}

function orderOverGuest(
  bench: Workbench,
  action: Action,
  node: Node,
  connection: Resource,
  container: Resource,
): void {
  const { isFailed } = bench.of(container);
  if (isFailed) bench.markForFencing(node, gone(node, connection));
  switch (action.task) {
    case 'start':
    case 'promote':
      startThen(bench, container, action, impliesThen);
      startThen(bench, connection, action, 0);
      return;
    case 'stop':
    case 'demote':
    case 'migrate_to':
    case 'migrate_from':
      if (!isFailed) thenStop(bench, action, connection, 0);
      return;
    default:
      startThen(bench, connection, action, 0);
  }
}
