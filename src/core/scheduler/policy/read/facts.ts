import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Effect, Fact, Failure, Migration, Outcome } from '../past.ts';
import { roles } from '../roles.ts';
import { INFINITE } from '../scores.ts';
import { type DraftNode, demand, wish } from './draft.ts';
import { failedReason } from './failed-reason.ts';
import { canFence } from './fencing.ts';
import { isGraver, responseTo } from './on-fail.ts';
import { addRunning, failMigration, leaveFor } from './places.ts';
import { type Finding, noteFailure, setActive } from './settle.ts';
import { topOf } from './tree.ts';

/** Derives the role of an instance on a node, and its worst failure, from what has happened to it. */
export function applyFacts(finding: Finding, facts: readonly Fact[]): void {
  const { node, resource } = finding;
  let lastFailure: Failure | undefined;
  for (const fact of facts) {
    if (fact.kind === 'stopped' || isStoppedByHand(finding, fact)) {
      resource.role = roles.stopped;
      forgetFailure(finding);
    } else if (fact.kind === 'role') resource.role = roles[fact.role];
    else if (fact.kind === 'unusable') banAsUnusable(finding, node, fact.exitCode);
    else if (isForgotten(node, fact)) continue;
    else if (fact.kind === 'pending') applyPending(finding, fact, lastFailure);
    else if (fact.kind === 'succeeded') applyEffect(finding, fact, fact.effect, lastFailure);
    else if (applyFailure(finding, fact, lastFailure)) lastFailure = fact;
  }
}

function isStoppedByHand({ resource }: Finding, fact: Fact): boolean {
  return fact.kind === 'failed' && fact.wasFoundStopped && !resource.isManaged;
}

/** The expired failure of a recurring monitor still counts on a node that cannot repeat the monitor. */
function isForgotten(node: DraftNode, { isExpired, intervalMs }: Outcome): boolean {
  return isExpired && (intervalMs === 0 || (node.isOnline && !node.isUnclean));
}

function forgetFailure(finding: Finding): void {
  finding.response = 'ignore';
  finding.resource.roleLimit = roles.unknown;
}

/** Bans the resource from a node, or from all, after a failure that a retry cannot fix. */
function banAsUnusable(
  { draft, node, resource }: Finding,
  from: DraftNode | undefined,
  exitCode: number,
): void {
  wish(draft, resource.settings.isUnique ? resource : topOf(resource), from, -INFINITE, {
    rule: 'unusable',
    resource: resourceId(resource.config.id),
    node: nodeId(node.name),
    exitCode,
    text: '',
    untilMs: Number.POSITIVE_INFINITY,
  });
}

function applyPending(
  { draft, node, resource }: Finding,
  pending: Extract<Fact, { kind: 'pending' }>,
  lastFailure: Failure | undefined,
): void {
  const { task, intervalMs, migratesTo } = pending;
  if (hasFailedSince(pending, lastFailure)) return;
  if (task === 'start') {
    resource.isStartPending = true;
    setActive(resource);
  } else if (task === 'promote') resource.role = roles.promoted;
  const target = node.isUnclean ? draft.nodeByName.get(migratesTo ?? '') : undefined;
  if (target !== undefined) demand(draft, resource, 'stop', target, undefined);
  const isProbe = task === 'monitor' && intervalMs === 0;
  if (!isProbe) resource.pendingOn ??= node;
}

/** A recurring monitor with a known failure is no longer in progress. */
function hasFailedSince({ task, intervalMs, atS }: Outcome, failure: Failure | undefined): boolean {
  if (failure?.task !== task || failure.intervalMs !== intervalMs) return false;
  return failure.atS !== undefined && atS !== undefined && failure.atS >= atS;
}

function applyEffect(
  finding: Finding,
  { key }: Outcome,
  { role, repairs, migration }: Effect,
  lastFailure: Failure | undefined,
): void {
  const { resource, response } = finding;
  if (role === 'active') {
    if (resource.role < roles.started) setActive(resource);
  } else if (role !== undefined) resource.role = roles[role];
  if (migration !== undefined) applyMigration(finding, migration);
  const isRepaired =
    repairs === 'any' ||
    (repairs === 'own' && lastFailure?.key === key) ||
    (repairs === 'demotion' && response === 'demote');
  if (isRepaired && !isLasting(finding)) forgetFailure(finding);
}

/** Whether the response to a failure outlasts the recovery of the resource. */
function isLasting({ response, resource }: Finding): boolean {
  if (response === 'reset-remote') return resource.settings.reconnectMs > 0;
  return ['ban', 'stop', 'standby', 'fence'].includes(response);
}

/** Returns whether the failure counts; `on-fail` may ignore it. */
function applyFailure(finding: Finding, failure: Failure, before: Failure | undefined): boolean {
  const { draft, node, resource } = finding;
  const { task, intervalMs, cause, exitCode } = failure;
  if (failure.isStuck && !canFence(draft, node)) {
    resource.isManaged = false;
    resource.isBlocked = true;
    resource.blockedFor ??= failedReason(failure, 'block', node, resource);
  }
  if (cause === 'no-connection' && node.connection?.isManaged === true) {
    node.connection.isFailed = true;
    node.connection.stopsIfFailed = true;
  }
  let response = responseTo(draft, resource, task, intervalMs);
  if (cause === 'no-agent') {
    if (response === 'ignore') response = 'ban';
    banAsUnusable(finding, node, exitCode);
  } else if (response === 'ignore' || (response === 'restart-container' && task === 'stop')) {
    applyEffect(finding, failure, failure.ifIgnored, before);
    resource.ignoresFailure = true;
    if (response === 'restart-container' && !isGraver(finding.response, 'restart')) {
      finding.response = response;
      finding.failed = failure;
    }
    return false;
  }
  if (task.startsWith('migrate_')) resource.role = roles.started;
  if (failure.migration !== undefined) applyMigration(finding, failure.migration);
  noteFailure(finding, failure, response);
  if (failure.leavesStopped) resource.role = roles.stopped;
  if (cause === 'node') banAsUnusable(finding, node, exitCode);
  if (cause === 'parameters') banAsUnusable(finding, undefined, exitCode);
  return true;
}

function applyMigration({ draft, node, resource }: Finding, migration: Migration): void {
  if (migration.kind === 'dangling') {
    resource.dangling.push(node);
    return;
  }
  const name = migration.kind === 'also-there' ? migration.node : migration.target;
  const named = draft.nodeByName.get(name ?? '');
  const other = named?.isOnline === true ? named : undefined;
  if (migration.kind === 'under-way') {
    const hasEffect = other === undefined ? !migration.hasSourceChanged : migration.isTargetProbed;
    if (hasEffect) leaveFor(draft, resource, draft.nodeByName.get(migration.source), other);
  } else if (other !== undefined) addRunning(draft, resource, other);
  else if (migration.kind === 'not-arrived') failMigration(resource);
}
