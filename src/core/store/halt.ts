import { sortedBy } from '../../base/order.ts';
import type { Command } from '../../model/command.ts';
import type { NodeId } from '../../model/ids.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { record } from './event-log.ts';
import { forgetIncidents } from './health.ts';
import type { State } from './state.ts';

type HaltCommand = Extract<Command, { kind: 'halt' }>;

/** Stops the whole cluster: every member is asked to leave. Or revokes that: members that have left join again. */
export function halt(state: State, command: HaltCommand): Outcome {
  const { on, until, by, atMs } = command;
  if (!on) {
    if (state.halt === undefined) return unchanged;
    endHalt(state, by, atMs);
    return applied;
  }
  if (state.halt?.until === until) return unchanged;
  state.halt = { by, sinceMs: atMs, until };
  forgetIncidents(state);
  record(state, atMs, { kind: 'cluster-stopping', by });
  // Sorted, so that every node records the same events, also one that was restored from a snapshot.
  for (const { node, presence } of sortedBy(state.members.values(), (member) => member.node)) {
    if (presence === 'joined') leaveToo(state, node, atMs);
  }
  return applied;
}

/** A node has joined while the cluster is stopped: it stops like the others, or it is the first one of a new start. */
export function joinedWhileHalted(state: State, node: NodeId, atMs: number): void {
  if (state.halt === undefined) return;
  const others = [...state.members.values()].filter((member) => member.node !== node);
  if (others.some(({ presence }) => presence === 'joined')) leaveToo(state, node, atMs);
  else endHalt(state, node, atMs);
}

function endHalt(state: State, by: string, atMs: number): void {
  state.halt = undefined;
  record(state, atMs, { kind: 'cluster-starting', by });
}

function leaveToo(state: State, node: NodeId, atMs: number): void {
  const incarnation = state.members.get(node)?.incarnation ?? 0;
  if (state.leaving.has(node)) return;
  state.leaving.add(node);
  record(state, atMs, { kind: 'node-leaving', node, incarnation });
}
