import { resourceId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import { activeNode } from '../assign/view.ts';
import { effects } from '../constrain/constraints.ts';
import { isUnfenced, type Node, needsFencing, type Resource } from '../read/cluster.ts';
import { type Role, roles } from '../roles.ts';
import { type Action, orderActions } from './action.ts';
import { actionFor, actionsOn, taskOf, tieTasks } from './actions.ts';
import { fenceAction, orderAfterUnfencing, unfence } from './fencing.ts';
import type { Workbench } from './workbench.ts';

const { stopped, started, unpromoted, promoted } = roles;

/** Creates all actions that lead from the present to the wanted state of a primitive. */
export function createForPrimitive(bench: Workbench, resource: Resource): void {
  const state = bench.of(resource);
  if (state.nextRole === roles.unknown)
    state.nextRole = state.nextNode === undefined ? stopped : started;
  const active = activeNode(bench, resource);
  const current = active.node;
  for (const node of resource.dangling) {
    actionFor(bench, resource, 'stop', node, false).isDangling = true;
  }
  const { nextNode } = state;
  const isMoving =
    current !== undefined &&
    nextNode !== undefined &&
    current !== nextNode &&
    state.nextRole >= started;
  let migrates = isMoving && canMigrate(bench, resource, current);
  let needsStop = isMoving;
  const continues = migrates && active.all === 2 && isOnItsWay(bench, resource, current);
  if (continues) {
    // The migration in progress continues.
  } else if (state.partialSource !== undefined || state.partialTarget !== undefined) {
    needsStop = true;
    state.partialSource = undefined;
    state.partialTarget = undefined;
    migrates = false;
  } else if ((needsFencing(resource) ? active.all : active.clean) > 1) {
    const how = resource.settings.multiplyActive;
    if (how === 'restart' || how === 'stop-unexpected') needsStop = true;
    state.stopsUnexpected = how === 'stop-unexpected';
  }
  if (state.isStartPending) actionFor(bench, resource, 'start', nextNode, true);
  const restart = isMoving ? { needsStop, needsPromote: false } : needsOf(bench, resource, current);
  restart.needsStop ||= needsStop;
  createRestart(bench, resource, current, restart);
  createTransition(bench, resource);
  standReady(bench, resource);
  if (migrates && current !== undefined) createMigration(bench, resource, current);
}

/** Whether a live migration is half done and its target is still the wanted node. */
function isOnItsWay(bench: Workbench, resource: Resource, current: Node | undefined): boolean {
  const { partialSource, partialTarget, nextNode } = bench.of(resource);
  if (partialSource === undefined || partialTarget === undefined) return false;
  return current === partialSource && nextNode === partialTarget;
}

interface Needs {
  needsStop: boolean;
  needsPromote: boolean;
}

/** The actions that a resource needs although it stays on its node. */
function needsOf(bench: Workbench, resource: Resource, current: Node | undefined): Needs {
  const { isFailed, stopsIfFailed, isBlocked, nextRole, role, nextNode } = bench.of(resource);
  const needs = { needsStop: false, needsPromote: false };
  if (isFailed) {
    if (stopsIfFailed) needs.needsStop = true;
    else if (nextRole === promoted) needs.needsPromote = true;
  } else if (isBlocked) needs.needsStop = true;
  else if (role > started && current !== undefined && nextNode !== undefined) {
    if (!actionFor(bench, resource, 'start', nextNode, true).isOptional) needs.needsStop = true;
  }
  return needs;
}

/** The steps of a restart: down to stopped, then up to its role. They are optional unless a restart is required. */
function createRestart(
  bench: Workbench,
  resource: Resource,
  current: Node | undefined,
  { needsStop, needsPromote }: Needs,
): void {
  const state = bench.of(resource);
  state.isRestarting = true;
  let role = state.role;
  while (role !== stopped) {
    const next = nextStep(role, stopped);
    if (!takeStep(bench, resource, { from: role, to: next, node: current }, !needsStop)) break;
    role = next;
  }
  while (state.role <= state.nextRole && role !== state.role && !state.isBlocked) {
    const next = nextStep(role, state.role);
    const isRequired = needsStop || (next === promoted && needsPromote);
    if (!takeStep(bench, resource, { from: role, to: next, node: state.nextNode }, !isRequired))
      break;
    role = next;
  }
  state.isRestarting = false;
}

function createTransition(bench: Workbench, resource: Resource): void {
  const state = bench.of(resource);
  let { role } = state;
  while (role !== state.nextRole) {
    const next = nextStep(role, state.nextRole);
    if (!takeStep(bench, resource, { from: role, to: next, node: state.nextNode }, false)) break;
    role = next;
  }
}

/** A resource that will run always has a start on its node, even if optional, because its monitors depend on it. */
function standReady(bench: Workbench, resource: Resource): void {
  const { nextNode, isBlocked, nextRole } = bench.of(resource);
  if (nextNode === undefined || isBlocked || resource.settings.isMaintenance) return;
  if (nextNode.isMaintenance || nextRole === stopped) return;
  actionFor(bench, resource, 'start', nextNode, true);
}

function nextStep(from: Role, to: Role): Role {
  switch (from) {
    case promoted:
      return to === promoted ? promoted : unpromoted;
    case unpromoted:
      if (to === unpromoted || to === promoted) return to;
      return stopped;
    case started:
      if (to === unpromoted || to === promoted || to === started) return to;
      return stopped;
    case stopped:
      if (to === started) return started;
      return to > started ? unpromoted : stopped;
    default:
      return stopped;
  }
}

interface RoleStep {
  readonly from: Role;
  readonly to: Role;
  readonly node: Node | undefined;
}

/** False if the step is impossible. */
function takeStep(
  bench: Workbench,
  resource: Resource,
  { from, to, node }: RoleStep,
  isOptional: boolean,
): boolean {
  if (to === stopped && from !== stopped && from !== promoted) {
    stopEverywhere(bench, resource, isOptional);
  } else if (from === stopped && (to === started || to === unpromoted)) {
    if (node === undefined) return false;
    start(bench, resource, node, isOptional);
  } else if (to === promoted && (from === started || from === unpromoted)) {
    if (node === undefined) return false;
    promote(bench, resource, node, isOptional);
  } else if (from === promoted && to === unpromoted) demoteEverywhere(bench, resource, isOptional);
  else return from !== to && to === unpromoted && from === started;
  return true;
}

/** The expected node of a resource that is active on several nodes: it is left alone there. */
function isExpectedNode(bench: Workbench, resource: Resource, node: Node): boolean {
  const { stopsUnexpected, isRestarting, nextRole, nextNode } = bench.of(resource);
  return stopsUnexpected && isRestarting && nextRole > stopped && nextNode === node;
}

function stopEverywhere(bench: Workbench, resource: Resource, isOptional: boolean): void {
  const { partialTarget, nextNode, isManaged } = bench.of(resource);
  for (const node of resource.runningOn) {
    if (isExpectedNode(bench, resource, node)) continue;
    let optional = isOptional;
    if (partialTarget !== undefined) {
      if (node === partialTarget && node === nextNode) continue;
      optional = false;
    }
    const stop = actionFor(bench, resource, 'stop', node, optional);
    if (!isManaged) block(stop, { rule: 'unmanaged', resource: resourceId(resource.config.id) });
    if (resource.settings.needs !== 'unfencing') continue;
    orderActions(stop, fenceAction(bench, node, 'on', true), effects.impliesFirst);
    if (!isUnfenced(node)) unfence(bench, node);
  }
}

function block(action: Action, reason: Reason): void {
  action.isRunnable = false;
  action.obstacle ??= { kind: 'reason', reason };
}

function start(bench: Workbench, resource: Resource, node: Node, isOptional: boolean): void {
  const action = actionFor(bench, resource, 'start', node, true);
  orderAfterUnfencing(bench, resource, node, action, effects.impliesThen);
  if (action.isRunnable && !isOptional) action.isOptional = false;
  else if (!isOptional) action.isWanted = true;
  if (isExpectedNode(bench, resource, node)) action.isPseudo = true;
}

function promote(bench: Workbench, resource: Resource, node: Node, isOptional: boolean): void {
  const starts = actionsOn(bench, resource, 'start', node);
  if (starts.every((item) => item.isRunnable)) {
    const action = actionFor(bench, resource, 'promote', node, isOptional);
    if (isExpectedNode(bench, resource, node)) action.isPseudo = true;
    return;
  }
  for (const action of actionsOn(bench, resource, 'promote', node)) action.isRunnable = false;
}

function demoteEverywhere(bench: Workbench, resource: Resource, isOptional: boolean): void {
  for (const node of resource.runningOn) {
    if (!isExpectedNode(bench, resource, node)) {
      actionFor(bench, resource, 'demote', node, isOptional);
    }
  }
}

function canMigrate(bench: Workbench, resource: Resource, current: Node): boolean {
  const { isManaged, isFailed, isStartPending, nextNode } = bench.of(resource);
  if (!resource.canMigrate || !isManaged || isFailed || isStartPending) return false;
  return !bench.isUnclean(current) && nextNode !== undefined && !bench.isUnclean(nextNode);
}

/** Creates a live migration in addition to stop and start. It replaces them if nothing prevents it. */
function createMigration(bench: Workbench, resource: Resource, current: Node): void {
  const { nextNode, partialTarget } = bench.of(resource);
  const start = actionFor(bench, resource, 'start', nextNode, true);
  const stop = actionFor(bench, resource, 'stop', current, true);
  start.isMigration = true;
  stop.isMigration = true;
  start.isPseudo = true;
  const { ordered, impliesFirstMigratable, unpseudoThen } = effects;
  const from = actionFor(bench, resource, 'migrate_from', nextNode, true);
  from.isMigration = true;
  const tie = (first: string, then: string, what: number): void => {
    tieTasks(bench, taskOf(resource, first), taskOf(resource, then), what);
  };
  if (partialTarget === undefined) {
    const to = actionFor(bench, resource, 'migrate_to', current, true);
    to.isMigration = true;
    to.needs = start.needs;
    tie('migrate_to', 'migrate_from', ordered | impliesFirstMigratable);
  } else from.needs = start.needs;
  tie('migrate_from', 'stop', ordered | impliesFirstMigratable);
  tie('migrate_from', 'start', ordered | impliesFirstMigratable | unpseudoThen);
}
