import type { Command } from '../../model/command.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import {
  CLEARED_LEVEL,
  FAILURE_FENCES_LEVEL,
  UNFINISHED_MIGRATION_LEVEL,
} from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { onFailOf } from '../../model/resources/on-fail.ts';
import { resourceContains } from '../../model/resources/resources.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { record } from './event-log.ts';
import { endStopFencing } from './fencing.ts';
import { releaseBrakes } from './health.ts';
import { endLocks } from './shutdown-locks.ts';
import type { State } from './state.ts';
import { tryUpdateAgain } from './updates/update-causes.ts';

type Asked = Extract<Command, { kind: 'cleanup' | 'refresh' }>;

/**
 * Clears failures, and the wait for lost nodes. A blocked instance counts as
 * failed instead, so that its stop is tried again.
 */
export function cleanup(state: State, command: Asked): Outcome {
  const isUnlocked = endLocks(state, ({ instance, node }) =>
    isMeant(state, command, instance, node),
  );
  const isTrusted = forgetLosses(state, command);
  const isReleased = releaseBrakes(state, command);
  const isRetried = tryUpdateAgain(state, command.resource);
  const isChanged = forgetFailures(state, command) || isUnlocked || isTrusted || isReleased;
  return isChanged || isRetried ? noted(state, command) : unchanged;
}

/**
 * A node that was lost repeatedly may get resources again immediately: the operator who cleans it up has checked it.
 * That also ends the warning about its reset.
 */
function forgetLosses(state: State, { resource, node: asked }: Asked): boolean {
  if (resource !== undefined) return false;
  let changed = false;
  for (const [node, { lossesMs, reset, ...member }] of state.members) {
    if ((lossesMs ?? reset) === undefined || (asked !== undefined && asked !== node)) continue;
    state.members.set(node, member);
    changed = true;
  }
  return changed;
}

/**
 * Clears failures and the results of probes: everything is probed again. In the meantime running instances keep their
 * node, and operations in progress continue.
 */
export function refresh(state: State, command: Asked): Outcome {
  forgetFailures(state, command);
  const busy = new Set<string>();
  for (const { instance, node, peer } of state.orders.values()) {
    busy.add(`${instance} ${node}`);
    // A probe would find the machine that is just arriving, and have it stopped.
    if (peer !== undefined && state.level >= UNFINISHED_MIGRATION_LEVEL) {
      busy.add(`${instance} ${peer}`);
    }
  }
  for (const [key, status] of state.instances) {
    const { instance, node, failed, blocked } = status;
    if (!isMeant(state, command, instance, node) || busy.has(`${instance} ${node}`)) continue;
    if (state.members.get(node)?.presence !== 'joined') continue;
    // No monitor watches an instance that was started outside the cluster: only a probe notices its end.
    const isOrphan =
      state.level >= CLEARED_LEVEL && status.role !== 'stopped' && status.assignment === undefined;
    if ((failed !== undefined && !isOrphan) || blocked !== undefined || isMoving(status)) continue;
    if (status.role === 'stopped' && status.assignment === undefined) state.instances.delete(key);
    else if (status.assignment !== undefined || isOrphan)
      state.instances.set(key, { ...status, lookAgain: true });
  }
  return noted(state, command);
}

function isMoving({ migratedTo, arrivingFrom }: InstanceStatus): boolean {
  return migratedTo !== undefined || arrivingFrom !== undefined;
}

/** Returns whether there was anything to clear. */
function forgetFailures(state: State, command: Asked): boolean {
  const kept = state.failures.filter((item) => !isMeant(state, command, item.instance, item.node));
  let changed = kept.length !== state.failures.length;
  state.failures = kept;
  for (const [key, status] of state.instances) {
    const { instance, node, blocked } = status;
    if (blocked === undefined || !isMeant(state, command, instance, node)) continue;
    // The owner stays on record: only a successful stop ends that.
    state.instances.set(key, { ...status, failed: blocked, blocked: undefined });
    changed = true;
  }
  const isUnblocked = endBlocks(state, command);
  if (changed || (isUnblocked && state.level >= FAILURE_FENCES_LEVEL)) {
    endStopFencing(state, command.atMs);
  }
  return changed || isUnblocked;
}

/** An instance that was left as it is after its failure (`on-fail: block` or `fence`) is recovered now. */
function endBlocks(state: State, command: Asked): boolean {
  const { config, level, instances } = state;
  if (config === undefined || level < CLEARED_LEVEL) return false;
  let changed = false;
  for (const [key, status] of instances) {
    const { instance, node, failed } = status;
    if (failed === undefined || failed.isCleared === true) continue;
    // The scheduler takes a failed stop that was cleaned up for a failed monitor.
    const action = failed.action === 'stop' ? 'monitor' : failed.action;
    if (failed.fences !== true && onFailOf(config, { ...failed, action }) !== 'block') continue;
    if (!isMeant(state, command, instance, node)) continue;
    instances.set(key, { ...status, failed: { ...failed, isCleared: true } });
    changed = true;
  }
  return changed;
}

function noted(state: State, { kind: what, by, resource, node, atMs }: Asked): Outcome {
  record(state, atMs, { kind: 'asked', by, what, resource, node });
  return applied;
}

function isMeant(state: State, asked: Asked, instance: InstanceId, node: NodeId): boolean {
  return (
    (asked.node === undefined || asked.node === node) &&
    (asked.resource === undefined || belongsTo(state, instance, asked.resource))
  );
}

function belongsTo(state: State, instance: InstanceId, resource: ResourceId): boolean {
  const primitive = primitiveOf(instance);
  if (primitive === resource) return true;
  return state.config !== undefined && resourceContains(state.config, resource, primitive);
}
