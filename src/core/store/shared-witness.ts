import type { Command } from '../../model/command.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { withWitnessRole } from '../../model/shared-witness.ts';
import type { State } from './state.ts';

/** A member is a shared witness until it is removed. From here on no configuration can give it another role. */
export function sharedWitness(
  state: State,
  { node }: Extract<Command, { kind: 'shared-witness' | 'add-node' }>,
): Outcome {
  const member = state.members.get(node);
  if (member === undefined) return refused('not-found', `there is no node ${node}`);
  if (member.isSharedWitness === true) return unchanged;
  state.members.set(node, { ...member, isSharedWitness: true });
  if (state.config !== undefined) state.config = withWitnessRole(state.config, [node]);
  return applied;
}
