import { UNFINISHED_MIGRATION_LEVEL } from '../../model/levels.ts';
import type { Failure, InstanceStatus, Order } from '../../model/status.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import { keepsRuns, noteStatus } from './runs/run-notes.ts';
import { followPresence } from './runs/run-proofs.ts';
import type { State } from './state.ts';

/** The source has reported success: the target may run the instance from now on. */
export function noteArrival(state: State, order: Order, sinceMs: number): void {
  noteTarget(state, order, sinceMs, { assignment: order.id, failed: undefined });
}

/**
 * The order has failed, or its answer will never come. A hypervisor does not know that, and may complete the transfer
 * later. So a probe of the target proves nothing: the instance must be stopped there, after it has ended on the source.
 */
export function noteUnfinished(state: State, order: Order, atMs: number): void {
  const { instance, node: source, peer: node } = order;
  if (order.action !== 'migrate-to' || node === undefined) return;
  if (state.level < UNFINISHED_MIGRATION_LEVEL) return;
  const reason = `the live migration from ${source} did not finish`;
  const failed: Failure = { instance, node, action: 'migrate-from', exitCode: 1, reason, atMs };
  noteTarget(state, order, atMs, { assignment: undefined, failed });
}

function noteTarget(
  state: State,
  { instance, node: arrivingFrom, peer: node }: Order,
  sinceMs: number,
  known: Pick<InstanceStatus, 'assignment' | 'failed'>,
): void {
  const { instances, members, level, runs } = state;
  if (node === undefined || (level >= UNFINISHED_MIGRATION_LEVEL && !members.has(node))) return;
  const status = { instance, node, role: 'started', ...known, arrivingFrom } as const;
  const arrived = { ...status, blocked: undefined, sinceMs };
  instances.set(keyOf(arrived), arrived);
  if (!keepsRuns(state)) return;
  runs.define(keyOf(arrived), runs.definitions.get(instanceKey(instance, arrivingFrom)));
  noteStatus(state, arrived);
  followPresence(state, node);
}
