import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { FailedInput } from '../input.ts';
import { type Role, roles } from '../roles.ts';
import { INFINITE } from '../scores.ts';
import {
  type Draft,
  type DraftNode,
  type DraftResource,
  demand,
  markForFencing,
  wish,
  withdrawDemand,
} from './draft.ts';
import { failedReason } from './failed-reason.ts';
import { isGraver, type Response, roleAfter } from './on-fail.ts';
import { addRunning } from './places.ts';
import { targetRole } from './resources.ts';
import { isGuest, isRemote, topOf } from './tree.ts';

/** What is known of a resource on one node. Until `settle`, the role of the resource is its role on that node. */
export interface Finding {
  readonly draft: Draft;
  readonly node: DraftNode;
  readonly resource: DraftResource;
  /** The resource's highest role on the nodes that were read before. */
  readonly before: Role;
  response: Response;
  /** That failure. */
  failed: FailedInput | undefined;
}

/** Lets a resource wait for a node that was shut down, for as long as the options say. */
export function lock(
  { input, options }: Draft,
  node: DraftNode,
  resource: DraftResource,
  sinceS: number | undefined,
): void {
  if (sinceS === undefined || !options.locksOnShutdown) return;
  if (options.lockLimitS > 0 && input.nowS > sinceS + options.lockLimitS) return;
  resource.lockedTo = node;
  resource.lockedAtS = sinceS;
}

export function newFinding(draft: Draft, node: DraftNode, resource: DraftResource): Finding {
  const before = resource.role;
  resource.role = roles.unknown;
  return { draft, node, resource, before, response: 'ignore', failed: undefined };
}

export function setActive(resource: DraftResource): void {
  const top = topOf(resource);
  resource.role = top.settings.isPromotable ? roles.unpromoted : roles.started;
}

export function noteFailure(finding: Finding, operation: FailedInput, response: Response): void {
  const { draft, node, resource } = finding;
  const { task } = operation;
  if (isGraver(response, finding.response)) {
    finding.response = response;
    finding.failed = operation;
  }
  const reason = failedReason(operation, response, node, resource);
  if (task === 'stop') wish(draft, resource, node, -INFINITE, reason);
  else if (task === 'promote') resource.role = roles.promoted;
  else if (task === 'demote' && response === 'block') {
    resource.role = roles.promoted;
    resource.roleLimit = roles.stopped;
  } else if (task === 'demote') resource.role = roles.unpromoted;
  if (resource.role < roles.started) setActive(resource);
  const role = roleAfter(resource, task, response);
  if (role !== roles.started && resource.roleLimit < role) resource.roleLimit = role;
  if (role === roles.stopped) banEverywhere(draft, resource, reason);
}

function banEverywhere(draft: Draft, resource: DraftResource, reason: Reason): void {
  let banned = resource;
  const top = topOf(resource);
  if (top.kind === 'clone' && !top.settings.isUnique) banned = top;
  for (const node of draft.nodes) {
    if (!node.isExclusive) wish(draft, banned, node, -INFINITE, reason);
  }
}

/** What follows from the role and the worst failure of a resource on a node. */
export function settle({ draft, node, resource, before, response: found, failed }: Finding): void {
  markKnown(resource, node);
  if (
    resource.role > roles.stopped &&
    !node.isOnline &&
    !node.isMaintenance &&
    resource.isManaged
  ) {
    fenceForResource(draft, node, resource);
  }
  const response: Response = node.isUnclean ? 'ignore' : found;
  const reason = failed && failedReason(failed, found, node, resource);
  respond(draft, node, resource, { response, reason });
  if (resource.isFailed && resource.isConnection) {
    const remote = draft.nodeByName.get(resource.id);
    if (remote?.isUnclean === true) remote.isUnseen = false;
  }
  if (resource.role !== roles.stopped && resource.role !== roles.unknown) {
    addRunning(draft, resource, node);
    if (response !== 'ignore') {
      resource.isFailed = true;
      resource.failure ??= reason;
      if (response !== 'demote' && response !== 'block') resource.stopsIfFailed = true;
    }
  } else if (resource.historyName?.includes(':') === true) {
    resource.historyName = undefined;
  } else {
    withdrawDemand(draft, resource, node);
  }
  if (
    resource.role === roles.stopped &&
    resource.partialSource === node &&
    resource.partialTarget !== undefined
  ) {
    resource.role = roles.started;
  }
  applyTargetRole(resource);
  if (before > resource.role) resource.role = before;
}

function applyTargetRole(resource: DraftResource): void {
  const wanted = targetRole(resource);
  if (wanted === undefined) return;
  if (resource.roleLimit === roles.unknown || wanted < resource.roleLimit) {
    resource.roleLimit = wanted;
  }
}

function markKnown(resource: DraftResource, node: DraftNode): void {
  if (resource.role === roles.unknown) return;
  for (let up: DraftResource | undefined = resource; up !== undefined; up = up.parent) {
    up.knownOn.add(node);
    if (up.settings.isUnique) break;
  }
}

function fenceForResource(draft: Draft, node: DraftNode, resource: DraftResource): void {
  if (isGuest(node)) {
    resource.isFailed = true;
    resource.stopsIfFailed = true;
    markForFencing(node, { rule: 'node-lost', node: nodeId(node.name) });
    return;
  }
  if (draft.options.fencing === 'off') return;
  // A remote node whose connection may come up elsewhere needs no fencing then.
  if (isRemote(node) && node.connection !== undefined && !node.connection.isFailed) {
    node.isUnseen = true;
  }
  markForFencing(node, { rule: 'node-lost', node: nodeId(node.name) });
}

interface Trouble {
  readonly response: Response;
  readonly reason: Reason | undefined;
}

function respond(
  draft: Draft,
  node: DraftNode,
  resource: DraftResource,
  { response, reason }: Trouble,
): void {
  const isUpNow = resource.role !== roles.stopped && resource.role !== roles.unknown;
  switch (response) {
    case 'ignore':
      return;
    case 'demote':
      resource.isFailed = true;
      resource.failure ??= reason;
      demand(draft, resource, 'demote', node, reason);
      return;
    case 'fence':
      markForFencing(node, reason ?? { rule: 'fence-asked', node: nodeId(node.name) });
      return;
    case 'standby':
      node.isStandby = true;
      node.standbyFor ??= reason;
      return;
    case 'block':
      resource.isManaged = false;
      resource.isBlocked = true;
      resource.blockedFor ??= reason;
      return;
    case 'ban':
      wish(draft, resource, node, -INFINITE, reason);
      return;
    case 'stop':
      resource.roleLimit = roles.stopped;
      resource.failure ??= reason;
      return;
    case 'restart':
      if (!isUpNow) return;
      fail(resource, reason);
      demand(draft, resource, 'stop', node, reason);
      return;
    case 'restart-container':
      fail(resource, reason);
      if (resource.container !== undefined && resource.bundlePart !== undefined) {
        resource.container.failure ??= reason;
        draft.failedContainers.add(resource.container);
      } else if (resource.container !== undefined) {
        resource.container.failure ??= reason;
        demand(draft, resource.container, 'stop', node, reason);
      } else if (isUpNow) demand(draft, resource, 'stop', node, reason);
      return;
    case 'reset-remote':
      resetRemote(draft, node, resource, reason);
  }
}

function fail(resource: DraftResource, reason: Reason | undefined): void {
  resource.isFailed = true;
  resource.stopsIfFailed = true;
  resource.failure ??= reason;
}

function resetRemote(
  draft: Draft,
  node: DraftNode,
  resource: DraftResource,
  reason: Reason | undefined,
): void {
  fail(resource, reason);
  if (draft.options.fencing === 'on') {
    const remote = draft.nodeByName.get(resource.id);
    if (remote !== undefined && isRemote(remote) && !remote.wasFenced) {
      markForFencing(remote, {
        rule: 'remote-offline',
        node: nodeId(remote.name),
        connection: resourceId(resource.id),
      });
    }
  }
  if (resource.role > roles.stopped) demand(draft, resource, 'stop', node, reason);
  if (resource.settings.reconnectMs > 0) resource.roleLimit = roles.stopped;
}
