import type { Command } from '../../model/command.ts';
import { BY_HAND_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { isSameComplaint } from '../../model/status.ts';
import { record } from './event-log.ts';
import { keyOf } from './instance-key.ts';
import type { State } from './state.ts';

/** An instance is degraded or stopped by hand, or no longer. Reports about an older assignment are late. */
export function degraded(state: State, command: Extract<Command, { kind: 'degraded' }>): Outcome {
  const { instance, node, incarnation, assignment, reason, isStoppedByHand, atMs } = command;
  const status = state.instances.get(keyOf(command));
  if (state.members.get(node)?.incarnation !== incarnation || status?.assignment !== assignment)
    return unchanged;
  const { degraded: before, ...rest } = status;
  if (isSameComplaint(before, command) || (isStoppedByHand && state.level < BY_HAND_LEVEL))
    return unchanged;
  const mark = isStoppedByHand && { isStoppedByHand };
  const complaint = reason !== undefined && { degraded: { reason, sinceMs: atMs, ...mark } };
  const isStarted = before?.isStoppedByHand === true;
  state.instances.set(keyOf(status), {
    ...rest,
    ...complaint,
    ...(isStarted && { sinceMs: atMs }),
  });
  if (isStarted) record(state, atMs, { kind: 'started-by-hand', instance, node });
  if (isStoppedByHand) record(state, atMs, { kind: 'stopped-by-hand', instance, node });
  else if (complaint || !isStarted)
    record(state, atMs, { kind: 'degraded', instance, node, text: reason });
  return applied;
}
