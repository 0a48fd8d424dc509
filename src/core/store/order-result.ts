import { primitiveOf } from '../../model/ids.ts';
import { FAILED_CHECK_LEVEL } from '../../model/levels.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import {
  type Failure,
  type InstanceStatus,
  NOT_RUNNING,
  type Order,
  type OrderAnswer,
} from '../../model/status.ts';
import { storedTexts } from '../../model/stored-texts.ts';
import type { State } from './state.ts';

/** An answer with the wall clock of its log entry. */
export type StampedAnswer = OrderAnswer & { readonly atMs: number };

/** OCF exit codes: running, promoted, and the degraded form of both. */
const RUNNING: readonly number[] = [0, 190];
const PROMOTED: readonly number[] = [8, 191];
const NOT_INSTALLED = 5;

/** The status of an instance after the answer to an order; undefined: unknown, so that it is probed again. */
export function statusAfter(
  order: Order,
  before: InstanceStatus | undefined,
  result: StampedAnswer,
): InstanceStatus | undefined {
  switch (order.action) {
    case 'probe':
      return afterProbe(order, before, result);
    case 'start':
    case 'migrate-from':
      return afterStart(order, result);
    case 'stop':
      return afterStop(order, before, result);
    case 'promote':
    case 'demote':
      return afterRoleChange(order, before, result);
    case 'reload':
    case 'migrate-to':
      return afterOther(order, before, result);
  }
}

export function failureOf(order: Order, result: StampedAnswer): Failure {
  return {
    instance: order.instance,
    node: order.node,
    action: order.action === 'probe' ? 'monitor' : order.action,
    exitCode: result.exitCode,
    reason: result.reason,
    atMs: result.atMs,
  };
}

/** Whether a probe that has an `on-fail` of its own has found neither a running nor a stopped instance. */
export function hasProbeFailed(
  { config, level }: Pick<State, 'config' | 'level'>,
  { action, instance }: Order,
  { status, exitCode }: StampedAnswer,
): boolean {
  if (action !== 'probe' || level < FAILED_CHECK_LEVEL) return false;
  const isClear = status === 'done' && [...RUNNING, ...PROMOTED, NOT_RUNNING].includes(exitCode);
  const primitive = primitiveById(config, primitiveOf(instance));
  return !isClear && primitive?.operations.onFail?.probe !== undefined;
}

/** Refused by the gate, or the host lacks the agent or something that a start needs. */
export function neverBegan(result: StampedAnswer): boolean {
  return result.status === 'refused' || result.status === 'not-installed';
}

/** The node has declined the order because its reason is gone, such as a ticket. That is no failure. Since feature level 12. */
export function isWithdrawn({ status, exitCode }: StampedAnswer): boolean {
  return status === 'refused' && exitCode === 0;
}

export function succeeded({ status, exitCode }: StampedAnswer): boolean {
  return status === 'done' && exitCode === 0;
}

function stopped(order: Order, result: StampedAnswer): InstanceStatus {
  return {
    instance: order.instance,
    node: order.node,
    role: 'stopped',
    assignment: undefined,
    failed: undefined,
    blocked: undefined,
    sinceMs: result.atMs,
  };
}

function afterProbe(
  order: Order,
  before: InstanceStatus | undefined,
  result: StampedAnswer,
): InstanceStatus | undefined {
  if (before?.assignment !== undefined) return afterLookAgain(order, before, result);
  if (result.status === 'cancelled') return undefined;
  // Not running, or the program that would run it is not even installed here.
  const isDown = result.exitCode === NOT_RUNNING || result.exitCode === NOT_INSTALLED;
  if (neverBegan(result) || isDown) return stopped(order, result);
  const isPromoted = result.status === 'done' && PROMOTED.includes(result.exitCode);
  const runs = result.status === 'done' && (isPromoted || RUNNING.includes(result.exitCode));
  if (runs && result.isOwn) {
    return { ...stopped(order, result), role: 'started', assignment: order.id };
  }
  const failure = failureOf(order, result);
  return {
    ...stopped(order, result),
    role: isPromoted ? 'promoted' : 'started',
    failed: runs ? { ...failure, reason: storedTexts.isFound } : failure,
  };
}

/**
 * A repeated probe of an instance that the node owns: unchanged, gone, or
 * failed. A probe that was never made is repeated.
 */
function afterLookAgain(
  order: Order,
  { lookAgain, ...before }: InstanceStatus,
  result: StampedAnswer,
): InstanceStatus {
  if (result.status === 'cancelled') return { ...before, ...(lookAgain ? { lookAgain } : {}) };
  if (neverBegan(result)) return before;
  const { exitCode } = result;
  if (result.status === 'done' && exitCode === NOT_RUNNING) return stopped(order, result);
  const role = PROMOTED.includes(exitCode) ? 'promoted' : 'started';
  const runs = result.status === 'done' && [...RUNNING, ...PROMOTED].includes(exitCode);
  if (runs && role === before.role) return before;
  return { ...before, failed: before.failed ?? failureOf(order, result) };
}

function afterStart(order: Order, result: StampedAnswer): InstanceStatus {
  const base = stopped(order, result);
  // It never began, so there is nothing to stop; but the failure counts.
  if (neverBegan(result)) return base;
  const failed = succeeded(result) ? undefined : failureOf(order, result);
  return { ...base, ...withReloadable(result), role: 'started', assignment: order.id, failed };
}

function withReloadable({ reloadable }: StampedAnswer): Pick<InstanceStatus, 'reloadable'> {
  return reloadable === undefined ? {} : { reloadable };
}

function afterStop(
  order: Order,
  before: InstanceStatus | undefined,
  result: StampedAnswer,
): InstanceStatus {
  const base = stopped(order, result);
  const isDown = result.exitCode === NOT_RUNNING || result.status === 'not-installed';
  if (succeeded(result) || isDown) {
    return { ...base, lastStop: { order: order.id, reason: order.reason } };
  }
  return {
    ...base,
    role: before?.role === 'promoted' ? 'promoted' : 'started',
    assignment: before?.assignment,
    blocked: failureOf(order, result),
  };
}

/** A failed promotion or demotion may have taken effect: the instance counts as promoted until it is stopped. */
function afterRoleChange(
  order: Order,
  before: InstanceStatus | undefined,
  result: StampedAnswer,
): InstanceStatus {
  const base = before ?? stopped(order, result);
  const isPromotion = order.action === 'promote';
  const sinceMs = result.atMs;
  if (succeeded(result)) return { ...base, role: isPromotion ? 'promoted' : 'started', sinceMs };
  if (!isPromotion && result.status === 'done' && result.exitCode === NOT_RUNNING) {
    return stopped(order, result);
  }
  const failed = failureOf(order, result);
  return neverBegan(result) ? { ...base, failed } : { ...base, role: 'promoted', sinceMs, failed };
}

function afterOther(
  order: Order,
  before: InstanceStatus | undefined,
  result: StampedAnswer,
): InstanceStatus {
  const base = before ?? stopped(order, result);
  if (!succeeded(result)) return { ...base, failed: failureOf(order, result) };
  if (order.action === 'reload') return { ...base, ...withReloadable(result) };
  if (order.peer === undefined) return base;
  return { ...base, migratedTo: order.peer };
}
