import type { Command } from '../../model/command.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { record } from './event-log.ts';
import type { State } from './state.ts';

/** Sets or clears the mark of a member that is behind. */
export function markBehind(state: State, command: Extract<Command, { kind: 'behind' }>): Outcome {
  const { node, incarnation, cause, atMs } = command;
  const known = state.members.get(node);
  if (known?.incarnation !== incarnation || (cause !== undefined && known.presence !== 'joined')) {
    return refused('stale', `${node} is no member now`);
  }
  const { behind, ...member } = known;
  if (behind?.cause === cause) return unchanged;
  if (cause === undefined) {
    state.members.set(node, member);
    record(state, atMs, { kind: 'node-caught-up', node });
  } else {
    state.members.set(node, { ...member, behind: { cause, sinceMs: behind?.sinceMs ?? atMs } });
    record(state, atMs, { kind: 'node-behind', node, cause });
  }
  return applied;
}
