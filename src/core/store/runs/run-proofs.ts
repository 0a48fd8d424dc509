/** The proofs that end the runs of a node without its answer. */

import { sortedTexts } from '../../../base/order.ts';
import { resourceNeedsProof } from '../../../model/fencing/takeover-needs.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { mustRunOnce } from '../../../model/lease/outlasting.ts';
import { concernedBy } from '../../../model/runs/rivals.ts';
import { isOutside, type RunRecord } from '../../../model/runs/run-record.ts';
import type { MemberStatus } from '../../../model/status.ts';
import { fromInstanceKey, keyOf } from '../instance-key.ts';
import type { State } from '../state.ts';
import { skipsProbes } from '../unconfirmed.ts';

function runsOn({ runs }: State, node: NodeId): readonly RunRecord[] {
  return runs.list.filter((run) => run.node === node);
}

/** A fence device or a person has confirmed that the node is off. Returns whether it had any runs. */
export function noteOff(state: State, node: NodeId): boolean {
  const runs = runsOn(state, node);
  for (const run of runs) state.runs.end(run);
  return runs.length > 0;
}

/** Applies what the presence of a node proves. That of a member or a lost node proves nothing. */
export function followPresence(state: State, node: NodeId): void {
  const { config, members } = state;
  const member = members.get(node);
  if (member?.presence === 'left') endWithLease(state, node, () => false);
  if (member?.presence !== 'down' || config === undefined) return;
  if (member.proof !== 'lease') noteOff(state, node);
  // R7 is no proof for a resource whose settings ask for fencing.
  else endWithLease(state, node, (id) => keeps(member, id) || resourceNeedsProof(config, id));
}

/**
 * R12: a node joins only when its former gate is empty. All other runs stay until they are probed. After a boot nothing is left to
 * clean up, which also ends a stop that fails because of its definition.
 */
export function noteJoin(state: State, before: MemberStatus, isAfterBoot: boolean): void {
  const { runs } = state;
  const { node } = before;
  endWithLease(state, node, (id) => keeps(before, id));
  for (const run of runsOn(state, node)) {
    // The heart's memory is the only sign of a boot, and what runs outside the lease can outlive it.
    if (isAfterBoot && !isOutside(run)) runs.end(run);
    else if (run.custody === 'foreign' && run.former !== undefined) runs.delete(keyOf(run));
    else runs.set({ ...run, isUnprobed: true });
  }
  if (!isAfterBoot || skipsProbes(state)) return;
  for (const run of runs.ended) if (run.node === node) runs.delete(keyOf(run));
}

function endWithLease(state: State, node: NodeId, isSpared: (id: ResourceId) => boolean): void {
  const isUnarmed = state.disarmed?.unarmed.includes(node) === true;
  for (const run of isUnarmed ? [] : runsOn(state, node)) {
    if ([...concernedBy(run)].some(isSpared)) continue;
    if (run.custody === 'gate') state.runs.end(run);
    if (run.custody === 'copy') state.runs.set({ ...run, isPromoted: undefined });
  }
}

function keeps({ mayKeep, keeps: kept }: MemberStatus, resource: ResourceId): boolean {
  return mayKeep === true || kept?.includes(resource) === true;
}

/** The resources that the end of its lease has not stopped on a node, although they must not run twice. */
export function outlastingOn(state: State, member: MemberStatus): readonly ResourceId[] {
  const { config } = state;
  const left = runsOn(state, member.node).flatMap((run) => {
    const id = primitiveOf(run.instance);
    const continues = isOutside(run) || run.custody === 'beyond' || member.keeps?.includes(id);
    return continues && config !== undefined && mustRunOnce(config, id) ? [id] : [];
  });
  return sortedTexts(new Set(left));
}

/** The node can get no order any more. Only runs that may exist twice are left on it (`objectionTo`). */
export function forgetRuns(state: State, node: NodeId): void {
  const { runs } = state;
  const keys = [...runs.definitions.keys(), ...[...runs.list, ...runs.ended].map(keyOf)];
  for (const key of keys) if (fromInstanceKey(key).node === node) runs.delete(key);
}
