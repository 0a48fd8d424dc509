import type { Command } from '../../model/command.ts';
import type { NodeId } from '../../model/ids.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { withWitnessRole } from '../../model/quorum/shared-witness.ts';
import { endStopFencing } from './fencing.ts';
import { forgetRuns } from './runs/run-proofs.ts';
import type { State } from './state.ts';

/** A member is a shared witness until it is removed. From here on no configuration can give it another role. */
export function sharedWitness(
  state: State,
  { node, atMs }: Extract<Command, { kind: 'shared-witness' | 'add-node' }>,
): Outcome {
  const member = state.members.get(node);
  if (member === undefined) return refused('not-found', `there is no node ${node}`);
  if (member.isSharedWitness === true) return unchanged;
  state.members.set(node, { ...member, isSharedWitness: true });
  if (state.config !== undefined) state.config = withWitnessRole(state.config, [node]);
  forgetWork(state, node);
  endStopFencing(state, atMs);
  return applied;
}

/** It has never run anything, and from here on it can neither read an order nor answer one. */
function forgetWork(state: State, node: NodeId): void {
  const { orders, instances } = state;
  for (const [id, order] of orders) if (order.node === node) orders.delete(id);
  for (const [key, status] of instances) if (status.node === node) instances.delete(key);
  forgetRuns(state, node);
}
