import type { AgentInput } from '../../../core/scheduler/policy/input.ts';

/** The records of one resource on one node: `<lrm_resource>`. */
export interface ResourceHistory {
  readonly resource: string;
  readonly agent: AgentInput;
  readonly container: string | undefined;
  /** Seconds since 1970 at which a shutdown locked it to this node. */
  readonly lockedAtS: number | undefined;
  readonly operations: readonly OperationHistory[];
}

/** The record of one operation: `<lrm_rsc_op>`. */
export interface OperationHistory {
  readonly id: string;
  readonly key: string;
  readonly task: string;
  readonly intervalMs: number;
  /** Negative: pending. */
  readonly callId: number;
  readonly exitCode: number;
  /** Negative: the record does not say. */
  readonly expectedExitCode: number;
  /** How the operation ended: one of `statuses`. */
  readonly status: number;
  readonly changedAtS: number | undefined;
  readonly migrateSource: string | undefined;
  readonly migrateTarget: string | undefined;
  /** How the definition has changed since: not at all, so that a reload is enough, or more. */
  readonly definition: 'same' | 'reload' | 'changed';
}

/** Exit codes of resource agents (OCF). */
export const exits = {
  ok: 0,
  invalidParameter: 2,
  unimplemented: 3,
  noPermission: 4,
  notInstalled: 5,
  notConfigured: 6,
  notRunning: 7,
  promoted: 8,
  failedPromoted: 9,
  degraded: 190,
  degradedPromoted: 191,
} as const;

/** How operations ended, by the numbers of the record. */
export const statuses = {
  pending: -1,
  done: 0,
  cancelled: 1,
  timeout: 2,
  unsupported: 3,
  error: 4,
  errorHere: 5,
  errorEverywhere: 6,
  notInstalled: 7,
  notConnected: 8,
} as const;

export function isProbe({ task, intervalMs }: OperationHistory): boolean {
  return task === 'monitor' && intervalMs === 0;
}

/** Pacemaker keeps the newest failure of a resource in a record of its own. */
export function isLastFailure({ id }: OperationHistory): boolean {
  return id.endsWith('_last_failure_0');
}

/** Returns the operations in the order of time. */
export function sortOperations(
  operations: readonly OperationHistory[],
): readonly OperationHistory[] {
  if (operations.length < 2) return operations;
  return operations.toReversed().sort((a, b) => compareOperations(a, b));
}

export function compareOperations(a: OperationHistory, b: OperationHistory): number {
  if (a.callId >= 0 && b.callId >= 0) {
    if (a.callId !== b.callId) return a.callId - b.callId;
    return (a.changedAtS ?? 0) - (b.changedAtS ?? 0);
  }
  if (a.callId < 0 && b.callId < 0) return 0;
  // One of them is pending still, so it is the newer one.
  return a.callId < 0 ? 1 : -1;
}
