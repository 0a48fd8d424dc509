import type { Effect, Migration } from '../../../core/scheduler/policy/past.ts';
import { compareOperations, exits, type OperationHistory, statuses } from './operation.ts';

type Past = readonly OperationHistory[];

/** One resource, seen from the node whose records are being read. */
export interface Whereabouts {
  readonly node: string;
  /** Returns the operations of the resource on any node. */
  pastOn(node: string | undefined): Past;
}

/** A live migration left its source: it may have arrived, failed to, or be on its way. */
export function departureEffect(
  { node, pastOn }: Whereabouts,
  operation: OperationHistory,
): Effect {
  const source = operation.migrateSource ?? node;
  const targetPast = pastOn(operation.migrateTarget);
  const from = arrivalIn(targetPast, source);
  const hasSourceChanged = ranAfter(pastOn(source), operation, true);
  const hasTargetChanged = hasNewerState(targetPast, operation, from, true);
  if (hasSourceChanged && (hasTargetChanged || from !== undefined)) return {};
  if (succeeded(from) !== undefined) return { role: 'stopped', migration: { kind: 'dangling' } };
  const target = hasTargetChanged ? undefined : operation.migrateTarget;
  if (from !== undefined && from.status !== statuses.pending) {
    return { role: 'started', migration: { kind: 'not-arrived', target } };
  }
  const isTargetProbed = targetPast.length > 0;
  return {
    role: 'started',
    migration: { kind: 'under-way', source, target, isTargetProbed, hasSourceChanged },
  };
}

/** Returns what a failed operation of a live migration has left behind; undefined for other operations. */
export function failedMigration(
  whereabouts: Whereabouts,
  operation: OperationHistory,
): Migration | undefined {
  if (operation.task === 'migrate_to') return failedToLeave(whereabouts, operation);
  return operation.task === 'migrate_from' ? failedToArrive(whereabouts, operation) : undefined;
}

function failedToLeave(
  { node, pastOn }: Whereabouts,
  operation: OperationHistory,
): Migration | undefined {
  const source = operation.migrateSource ?? node;
  const past = pastOn(operation.migrateTarget);
  if (
    past.length > 0 &&
    !hasNewerState(past, operation, succeeded(arrivalIn(past, source)), true)
  ) {
    return { kind: 'also-there', node: operation.migrateTarget };
  }
  return ranAfter(pastOn(source), operation, true) ? undefined : { kind: 'dangling' };
}

function failedToArrive(
  { node, pastOn }: Whereabouts,
  operation: OperationHistory,
): Migration | undefined {
  const past = pastOn(operation.migrateSource);
  if (past.length === 0) return undefined;
  const departure = succeeded(
    soleRecord(past, (item) => item.task === 'migrate_to' && (item.migrateTarget ?? node) === node),
  );
  const isOver =
    departure === undefined
      ? ranAfter(past, operation, false) || foundStoppedAfter(past, operation, false)
      : hasNewerState(past, departure, operation, false);
  return isOver ? undefined : { kind: 'also-there', node: operation.migrateSource };
}

function arrivalIn(past: Past, source: string): OperationHistory | undefined {
  return soleRecord(
    past,
    (item) => item.task === 'migrate_from' && (item.migrateSource ?? source) === source,
  );
}

/**
 * Pacemaker goes by a record of the other half of a migration only if there is exactly one. A failed half has two, and so
 * counts as a later operation on its node: the resource is then recovered from the node whose records come first.
 */
function soleRecord(
  past: Past,
  isMeant: (operation: OperationHistory) => boolean,
): OperationHistory | undefined {
  const found = past.filter(isMeant);
  return found.length === 1 ? found[0] : undefined;
}

function succeeded(operation: OperationHistory | undefined): OperationHistory | undefined {
  const isDone = operation?.exitCode === exits.ok && operation.status === statuses.done;
  return isDone ? operation : undefined;
}

function isNewer(a: OperationHistory, b: OperationHistory, onSameNode: boolean): boolean {
  if (onSameNode) return compareOperations(a, b) > 0;
  if (a.changedAtS === undefined || b.changedAtS === undefined) return false;
  return a.changedAtS > b.changedAtS;
}

/** Whether anything but a monitor ran there after that operation. */
function ranAfter(past: Past, operation: OperationHistory, onSameNode: boolean): boolean {
  return past.some(
    (item) =>
      item !== operation &&
      ['start', 'stop', 'promote', 'demote', 'migrate_to', 'migrate_from'].includes(item.task) &&
      item.status !== statuses.pending &&
      isNewer(item, operation, onSameNode),
  );
}

function foundStoppedAfter(past: Past, operation: OperationHistory, onSameNode: boolean): boolean {
  return past.some(
    (item) =>
      item.task === 'monitor' &&
      item.exitCode === exits.notRunning &&
      isNewer(item, operation, onSameNode),
  );
}

function hasNewerState(
  past: Past,
  to: OperationHistory,
  from: OperationHistory | undefined,
  isTarget: boolean,
): boolean {
  const isFromThere = isTarget && from !== undefined;
  const reference = isFromThere ? from : to;
  const onSameNode = isFromThere || !isTarget;
  return ranAfter(past, reference, onSameNode) || foundStoppedAfter(past, reference, onSameNode);
}
