import type { Command, NewOrder } from '../../../model/command.ts';
import { applied, type Outcome } from '../../../model/outcome.ts';
import type { Order } from '../../../model/status.ts';
import { failure, order, settleAnswer } from '../instances.ts';
import type { State } from '../state.ts';
import { mayRestartLocally } from './may-restart.ts';

type FailureCommand = Extract<Command, { readonly kind: 'failure' }>;

/**
 * Applies a failure. If its node has stopped the instance and may restart it, the entry also stands for the stop order, its
 * result and the start order. So no state has the instance stopped and free for another node.
 */
export function failureWithRestart(state: State, command: FailureCommand): Outcome {
  const { instance, node, incarnation, assignment, action, stoppedAfterMs, atMs } = command;
  const isMarked = stoppedAfterMs !== undefined && action === 'exit';
  const isRestart = isMarked && mayRestartLocally(state, command, atMs);
  const outcome = failure(state, command);
  if (!isRestart || outcome !== applied) return outcome;

  const reason = { rule: 'failed', instance, node, action, text: command.reason } as const;
  const common = { instance, node, incarnation, takeover: false, reason };
  const { agoMs: failedAgoMs = stoppedAfterMs } = command;
  const agoMs = Math.max(0, failedAgoMs - stoppedAfterMs);
  const stop = ordered(state, { ...common, action: 'stop' }, atMs, failedAgoMs);
  if (stop === undefined) return outcome;
  const done = { status: 'done', exitCode: 0, reason: '', durationMs: stoppedAfterMs } as const;
  settleAnswer(state, stop, { order: stop.id, node, incarnation, ...done, atMs, agoMs });
  const start = ordered(state, { ...common, action: 'start' }, atMs, agoMs);
  if (start !== undefined) state.orders.set(start.id, { ...start, restartOf: assignment });
  return outcome;
}

/** `mayRestartLocally` has made sure that the order is not refused. */
function ordered(state: State, wanted: NewOrder, atMs: number, agoMs: number): Order | undefined {
  const id = state.nextOrder;
  order(state, { kind: 'order', decision: 0, orders: [wanted], atMs }, agoMs);
  return state.orders.get(id);
}
