import type { Effect, Fact, Failure } from '../../../core/scheduler/policy/past.ts';
import { departureEffect, failedMigration, type Whereabouts } from './migration-facts.ts';
import { exits, isProbe, type OperationHistory, statuses } from './operation.ts';

/** What the meaning of a record depends on, beside the record itself. */
export interface Circumstances extends Whereabouts {
  /** The resource is part of a bundle. */
  readonly isBundled: boolean;
  /** The record is older than the failure window of the resource. */
  readonly isOld: boolean;
}

interface Result {
  readonly exitCode: number;
  readonly status: number;
  /** The agent has answered, so its exit code means something. */
  readonly isAnswer: boolean;
}

/** Only these operations show whether the resource runs. */
const conclusive: readonly string[] = [
  'monitor',
  'start',
  'stop',
  'promote',
  'demote',
  'migrate_to',
  'migrate_from',
  'asyncmon',
];

const causes: ReadonlyMap<number, Failure['cause']> = new Map([
  [statuses.errorHere, 'node'],
  [statuses.errorEverywhere, 'parameters'],
  [statuses.notInstalled, 'no-agent'],
  [statuses.notConnected, 'no-connection'],
]);

export function isConclusive({ task }: OperationHistory): boolean {
  return conclusive.includes(task);
}

/** Whether a probe found the resource running where the cluster expected it to be stopped. */
export function foundUnexpected(operation: OperationHistory): boolean {
  const { exitCode, isAnswer } = resultOf(operation);
  const expectsStopped = isProbe(operation) && operation.expectedExitCode === exits.notRunning;
  return expectsStopped && isAnswer && exitCode === exits.ok;
}

/** Returns what the record of a conclusive operation says. */
export function operationFacts(
  operation: OperationHistory,
  around: Circumstances,
): readonly Fact[] {
  if (showsUnusable(operation) && !around.isBundled) return unusableFacts(operation, around.isOld);
  const result = resultOf(operation);
  const { exitCode, status, isAnswer } = result;
  if (isAnswer && exitCode === exits.notRunning && status === statuses.done) {
    return [{ kind: 'stopped' }];
  }
  const isExpired = around.isOld && exitCode !== operation.expectedExitCode;
  const isPromoted =
    (exitCode === exits.promoted && !isExpired) ||
    (exitCode === exits.failedPromoted && !around.isOld);
  const role: readonly Fact[] = isAnswer && isPromoted ? [{ kind: 'role', role: 'promoted' }] : [];
  if (status === statuses.cancelled) return role;
  return [...role, outcomeOf(operation, result, isExpired, around)];
}

/** A probe that shows that the resource cannot run on the node also shows that it does not run there. */
function showsUnusable(operation: OperationHistory): boolean {
  const { exitCode, status } = operation;
  const isLacking = exitCode === exits.notInstalled || status === statuses.notInstalled;
  return isProbe(operation) && (isLacking || exitCode === exits.invalidParameter);
}

/** After the failure window the node is probed again. */
function unusableFacts({ exitCode, expectedExitCode }: OperationHistory, isOld: boolean): Fact[] {
  const stopped: Fact = { kind: 'stopped' };
  if (!isOld) return [stopped, { kind: 'unusable', exitCode }];
  return exitCode === expectedExitCode ? [stopped] : [stopped, { kind: 'role', role: 'unknown' }];
}

/** Judges an answer by its exit code, whatever the status in its record is. A degraded resource counts as running. */
function resultOf(operation: OperationHistory): Result {
  let { exitCode } = operation;
  if (exitCode === exits.degraded) exitCode = exits.ok;
  if (exitCode === exits.degradedPromoted) exitCode = exits.promoted;
  const { status } = operation;
  const isAnswer =
    exitCode !== operation.exitCode || status === statuses.done || status === statuses.error;
  return { exitCode, status: isAnswer ? statusOfAnswer(operation, exitCode) : status, isAnswer };
}

function statusOfAnswer(operation: OperationHistory, exitCode: number): number {
  const { intervalMs, expectedExitCode } = operation;
  const isExpected = exitCode === (expectedExitCode < 0 ? exits.ok : expectedExitCode);
  switch (exitCode) {
    case exits.ok: {
      const isFound = isProbe(operation) && expectedExitCode === exits.notRunning;
      return isExpected || isFound ? statuses.done : statuses.error;
    }
    case exits.notRunning:
    case exits.promoted:
      return isExpected || isProbe(operation) ? statuses.done : statuses.error;
    case exits.notConfigured:
      return statuses.errorEverywhere;
    case exits.unimplemented:
      return intervalMs > 0 ? statuses.unsupported : statuses.errorHere;
    case exits.notInstalled:
    case exits.invalidParameter:
    case exits.noPermission:
      return statuses.errorHere;
    default:
      return statuses.error;
  }
}

function outcomeOf(
  operation: OperationHistory,
  { exitCode, status, isAnswer }: Result,
  isExpired: boolean,
  around: Circumstances,
): Fact {
  const { task, intervalMs, key, changedAtS: atS } = operation;
  const outcome = { task, intervalMs, key, atS, isExpired };
  if (status === statuses.pending) {
    const migratesTo = task === 'migrate_to' ? operation.migrateTarget : undefined;
    return { ...outcome, kind: 'pending', migratesTo };
  }
  if (status === statuses.done) {
    return { ...outcome, kind: 'succeeded', effect: effectOf(operation, exitCode, around) };
  }
  return {
    ...outcome,
    kind: 'failed',
    exitCode: operation.exitCode,
    cause: causes.get(status),
    wasFoundStopped: isAnswer && exitCode === exits.notRunning,
    isStuck: isAnswer && status === statuses.errorHere && task === 'stop' && !around.isOld,
    leavesStopped: isProbe(operation) && exitCode === exits.notInstalled,
    migration: failedMigration(around, operation),
    ifIgnored: effectOf(operation, operation.expectedExitCode, around),
  };
}

function effectOf(operation: OperationHistory, exitCode: number, around: Whereabouts): Effect {
  if (exitCode === exits.notRunning) return { repairs: 'any' };
  if (exitCode === exits.notInstalled) return { role: 'stopped' };
  switch (operation.task) {
    case 'monitor':
      return { role: 'active', repairs: 'own' };
    case 'start':
    case 'migrate_from':
      return { role: 'started', repairs: 'any' };
    case 'stop':
      return { role: 'stopped', repairs: 'any' };
    case 'promote':
      return { role: 'promoted', repairs: 'any' };
    case 'demote':
      return { role: 'unpromoted', repairs: 'demotion' };
    case 'migrate_to':
      return departureEffect(around, operation);
    default:
      return { role: 'active' };
  }
}
