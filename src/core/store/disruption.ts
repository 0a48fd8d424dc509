import type { Command } from '../../model/command.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { presentDisruption } from '../../model/standing/disruption.ts';
import type { State } from './state.ts';

export function disruption(
  state: State,
  command: Extract<Command, { kind: 'disruption' }>,
): Outcome {
  const { id, what, by, atMs } = command;
  if (what === undefined) {
    if (state.disruption?.id !== id) return unchanged;
    state.disruption = undefined;
    return applied;
  }
  const holder = presentDisruption(state, atMs);
  if (holder !== undefined && holder.id !== id)
    return refused('conflict', `${holder.what} is under way`);
  state.disruption = { id, what, by, sinceMs: atMs };
  return applied;
}
