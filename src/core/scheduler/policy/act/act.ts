import { resourceId } from '../../../../model/ids.ts';
import type { Assignment } from '../assign/assignment.ts';
import { instancesOf, stateOf } from '../assign/view.ts';
import { effects, type Ordering, type Point } from '../constrain/constraints.ts';
import { type Node, needsFencing, type Resource } from '../read/cluster.ts';
import { cloneIn, isBundled, isGuest, topOf } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { type Action, orderActions } from './action.ts';
import {
  actionFor,
  actionsByTask,
  actionsOn,
  firstAction,
  pseudoAction,
  taskOf,
  tieTasks,
} from './actions.ts';
import { fenceAction, unfence } from './fencing.ts';
import { createForPrimitive } from './primitive-actions.ts';
import { createProbes } from './probes.ts';
import { Propagation } from './propagation.ts';
import { fenceUnreachable, orderRemoteActions } from './remote-orderings.ts';
import type { Transition } from './transition.ts';
import { type Tie, Workbench } from './workbench.ts';

interface InstanceState {
  starting: boolean;
  stopping: boolean;
  restarting: boolean;
  active: boolean;
}

type End = Ordering['first'] | Action;

/** The fourth stage: all actions that lead from the present to the wanted state of the cluster, with their order. */
export function act(assignment: Assignment): Transition {
  const bench = new Workbench(assignment);
  createDemanded(bench);
  applyDefinitionChanges(bench);
  fenceUnreachable(bench);
  createProbes(bench);
  for (const resource of bench.cluster.resources) createActions(bench, resource);
  orderRemoteActions(bench);
  createNodeActions(bench);
  tieActions(bench);
  new Propagation(bench).run();
  return bench;
}

/** Actions that failures require. */
function createDemanded(bench: Workbench): void {
  for (const { resource, task, node, reason } of bench.cluster.demands) {
    const action = actionFor(bench, resource, task, node, false);
    if (reason !== undefined) action.cause ??= { kind: 'reason', reason };
  }
}

/** Creates all actions that lead from the present to the wanted state of a resource. */
function createActions(bench: Workbench, resource: Resource): void {
  switch (resource.kind) {
    case 'primitive':
      createForPrimitive(bench, resource);
      return;
    case 'group':
      createForGroup(bench, resource);
      return;
    case 'clone':
      createForInstances(bench, resource, bench.childrenOf(resource));
      if (resource.settings.isPromotable) createForPromotable(bench, resource);
      return;
    case 'bundle':
      createForBundle(bench, resource);
  }
}

function createForGroup(bench: Workbench, group: Resource): void {
  for (const member of group.children) createActions(bench, member);
  for (const task of ['start', 'started', 'stop', 'stopped']) {
    pseudoAction(bench, group, task, true, true);
  }
  if (group.parent?.settings.isPromotable !== true) return;
  for (const task of ['demote', 'demoted', 'promote', 'promoted']) {
    pseudoAction(bench, group, task, true, true);
  }
}

function createForInstances(
  bench: Workbench,
  collective: Resource,
  instances: readonly Resource[],
): void {
  const state = { starting: false, stopping: false, restarting: false, active: false };
  for (const instance of instances) {
    createActions(bench, instance);
    noteState(bench, instance, state);
  }
  pseudoAction(bench, collective, 'start', !state.starting, true);
  const started = pseudoAction(bench, collective, 'started', !state.starting, false);
  if (state.active || state.starting) started.isRunnable = true;
  const stop = pseudoAction(bench, collective, 'stop', !state.stopping, true);
  pseudoAction(bench, collective, 'stopped', !state.stopping, true);
  if (!state.restarting) stop.isMigration = true;
}

function noteState(bench: Workbench, instance: Resource, state: InstanceState): void {
  if (instance.kind !== 'primitive') {
    for (const child of instance.children) noteState(bench, child, state);
    return;
  }
  const isDone = (task: string): boolean =>
    bench
      .of(instance)
      .actions.some(
        (action) =>
          action.task === task &&
          !action.isOptional &&
          (action.isRunnable || (task === 'stop' && action.isPseudo)),
      );
  const isStarting = isDone('start');
  const isStopping = isDone('stop');
  if (instance.runningOn.length > 0) state.active = true;
  if (isStarting) state.starting = true;
  if (isStopping) state.stopping = true;
  if (isStarting && isStopping) state.restarting = true;
}

function createForPromotable(bench: Workbench, clone: Resource): void {
  const changes = (task: string, resource: Resource): boolean =>
    resource.children.length > 0
      ? resource.children.some((child) => changes(task, child))
      : bench.of(resource).actions.some((action) => action.task === task && !action.isOptional);
  const promotes = clone.children.some((instance) => changes('promote', instance));
  const demotes = clone.children.some((instance) => changes('demote', instance));
  pseudoAction(bench, clone, 'promote', !promotes, true);
  pseudoAction(bench, clone, 'promoted', !promotes, true);
  pseudoAction(bench, clone, 'demote', !demotes, true);
  pseudoAction(bench, clone, 'demoted', !demotes, true);
}

function createForBundle(bench: Workbench, bundle: Resource): void {
  for (const { address, container, connection } of bundle.replicas) {
    if (address !== undefined) createActions(bench, address);
    createActions(bench, container);
    if (connection !== undefined) createActions(bench, connection);
  }
  createForInstances(bench, bundle, instancesOf(bench, bundle));
  const clone = cloneIn(bundle);
  if (clone === undefined) return;
  createActions(bench, clone);
  if (!clone.settings.isPromotable) return;
  for (const task of ['promote', 'promoted', 'demote', 'demoted']) {
    pseudoAction(bench, bundle, task, true, true);
  }
}

/** Restarts or reloads resources that run with another definition than the present one. */
function applyDefinitionChanges(bench: Workbench): void {
  for (const { node, resource, name, hasOtherAgent, changes } of bench.cluster.suspects) {
    // The history under its other name counts instead.
    if (name !== resource.id && name !== resource.historyName) continue;
    if (node.isUnclean || (!node.isOnline && !node.isMaintenance)) continue;
    if (resource.isRemoved || !resource.runningOn.includes(node)) continue;
    if (hasOtherAgent && resource.bundlePart === undefined && !resource.isConnection) {
      because(actionFor(bench, resource, 'stop', node, false), resource);
      bench.of(resource).isStartPending = true;
      if (resource.isFenceDevice) unfence(bench, node);
    }
    for (const change of changes) {
      if (resource.isFenceDevice) unfence(bench, node);
      if (change === 'reload') reload(bench, resource, node);
      else because(actionFor(bench, resource, 'start', undefined, false), resource);
    }
  }
}

function because(action: Action, resource: Resource): void {
  const reason = { rule: 'config-changed', resource: resourceId(resource.config.id) } as const;
  action.cause ??= { kind: 'reason', reason };
}

function reload(bench: Workbench, resource: Resource, node: Node): void {
  const state = bench.of(resource);
  if (!state.isManaged || state.isFailed) return;
  if (state.isStartPending) {
    because(actionFor(bench, resource, 'stop', node, false), resource);
    return;
  }
  state.isReloading = true;
  const action = actionFor(bench, resource, 'reload-agent', node, false);
  because(action, resource);
  for (const task of ['stop', 'demote']) {
    const what = effects.ordered | effects.thenCancelsFirst;
    tieTasks(bench, action, taskOf(resource, task), what);
  }
}

/** Fences nodes that must be fenced, and shuts down nodes that requested it. */
function createNodeActions(bench: Workbench): void {
  const { cluster } = bench;
  const isAnyManaged = cluster.all.some((resource) => bench.isManaged(resource));
  for (const node of cluster.nodes) {
    const { isOnline, isUnclean, isShuttingDown, needsReset } = bench.nodes.of(node);
    if (isGuest(node)) {
      if (needsReset && isAnyManaged && bench.canFence(node)) fenceGuest(bench, node);
      continue;
    }
    if (isAnyManaged && isUnclean && bench.canFence(node)) {
      orderAroundFencing(bench, fenceAction(bench, node, undefined, false), node);
    } else if (node.kind === 'member' && isOnline && isShuttingDown) {
      shutDown(bench, node);
    }
  }
}

function shutDown(bench: Workbench, node: Node): void {
  const action = bench.single(`shutdown-${node.name}`, () =>
    bench.newAction({ task: 'shutdown', resource: undefined, node, isOptional: false }),
  );
  for (const stop of [...bench.actions]) {
    const { resource } = stop;
    if (stop.task !== 'stop' || stop.node !== node || resource === undefined) continue;
    if (resource.settings.isMaintenance || node.isMaintenance) continue;
    if (!bench.isManaged(resource) && !bench.isBlocked(resource)) continue;
    stop.isOptional = false;
    tieTasks(bench, stop, action, effects.ordered | effects.blocksThen);
  }
}

function orderAroundFencing(bench: Workbench, fencing: Action, node: Node): void {
  for (const resource of bench.cluster.all) {
    if (resource.children.length > 0 || !bench.isManaged(resource)) continue;
    implyStops(bench, resource, fencing, node);
  }
}

/** Fencing a node ends everything on it, so its stops and demotions need no operation. */
function implyStops(bench: Workbench, resource: Resource, fencing: Action, node: Node): void {
  const isImplicit = needsFencing(resource) || isGuest(node);
  const stops = actionsOn(bench, resource, 'stop', node);
  for (const stop of stops) {
    stop.isPseudo = true;
    stop.isRunnable = true;
    if (!isImplicit) continue;
    if (!isBundled(resource)) orderActions(fencing, stop, effects.own);
    const unitStop = firstAction(bench, topOf(resource, true), 'stop');
    if (unitStop !== undefined) orderActions(fencing, unitStop, effects.own);
  }
  const { isOnline, isUnclean } = bench.nodes.of(node);
  for (const demote of actionsOn(bench, resource, 'demote', node)) {
    if (isOnline && !isUnclean && !bench.of(resource).isFailed) continue;
    demote.isPseudo = true;
    demote.isRunnable = true;
    if (!isBundled(resource) && isImplicit) {
      orderActions(fencing, demote, effects.own | effects.ordered);
    }
  }
}

/** A guest is fenced by the recovery of its container. This action represents it for the actions that wait for it. */
function fenceGuest(bench: Workbench, node: Node): void {
  const { connection } = node;
  const container = connection?.container;
  const stop = container && firstAction(bench, container, 'stop');
  const restarts = container !== undefined && firstAction(bench, container, 'start') !== undefined;
  const action = fenceAction(bench, node, restarts ? 'reboot' : 'off', false);
  action.isPseudo = true;
  action.isRunnable = true;
  const what = effects.blocksThen | effects.impliesThen;
  if (stop?.isPseudo === true && stop.node !== undefined) {
    orderActions(fenceAction(bench, stop.node, undefined, false), action, what);
  } else if (stop !== undefined) orderActions(stop, action, what);
  else {
    const own = connection && firstAction(bench, connection, 'stop');
    if (own !== undefined) orderActions(own, action, effects.ordered);
  }
  orderAroundFencing(bench, action, node);
}

function tieActions(bench: Workbench): void {
  for (const ordering of bench.assignment.constraints.orderings) tie(bench, ordering);
  for (const item of bench.ties) tie(bench, item);
}

function isAction(end: End): end is Action {
  return !('kind' in end);
}

function resourceOf(end: End): Resource | undefined {
  if (isAction(end)) return end.resource;
  return end.kind === 'task' ? end.resource : undefined;
}

function pointAction(bench: Workbench, point: Point): Action {
  if (point.kind === 'unfencing') return fenceAction(bench, point.node, 'on', true);
  return bench.pointOf(point);
}

function tie(bench: Workbench, item: Tie): void {
  for (const first of firstsOf(bench, item)) tieThens(bench, first, item);
}

function firstsOf(bench: Workbench, { first, then }: Tie): readonly Action[] {
  if (isAction(first)) return [first];
  if (first.kind !== 'task') return [pointAction(bench, first)];
  const { resource, task } = first;
  const found = actionsByTask(bench, resource, task);
  if (found.length > 0) return found;
  if (resource === resourceOf(then)) return [];
  const role = stateOf(bench, resource, true);
  if (role === roles.stopped && task === 'stop') return [];
  if (role === roles.unpromoted && task === 'demote') return [];
  return [actionFor(bench, resource, task, undefined, true)];
}

function tieThens(bench: Workbench, first: Action, { then, effects: given, rule }: Tie): void {
  if (isAction(then)) {
    orderActions(first, then, without(first, then.resource, given), rule);
    return;
  }
  if (then.kind !== 'task') {
    orderActions(first, pointAction(bench, then), given, rule);
    return;
  }
  const what = without(first, then.resource, given);
  for (const action of bench.of(then.resource).actions) {
    if (action.task === then.task) orderActions(first, action, what, rule);
  }
}

/** A stop after a live migration does not require a start of the same resource. */
function without(first: Action, then: Resource | undefined, given: number): number {
  const isOwn = first.isDangling && first.resource === then;
  return isOwn ? given & ~effects.impliesThen : given;
}
