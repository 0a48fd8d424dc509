/*
 * The rule M7 of docs/dev/model/maintenance.md. `state.interrupted` lists what the end of a lease has killed while the cluster
 * leaves it alone. The scheduler recovers those instances as if it were in charge of them.
 */

import { isExclusive, primitiveOf } from '../../../model/ids.ts';
import { isFoundPromoted, isLeftAlone } from '../../../model/lease/outside.ts';
import { runNumberOf } from '../../../model/lease/released.ts';
import { RELEASE_LEVEL, REPLACED_LEVEL } from '../../../model/levels.ts';
import { promotedMaxOf } from '../../../model/resources/resources.ts';
import { isConfigured } from '../../../model/runs/configured-instance.ts';
import { type InstanceStatus, type Interrupted, type Order, works } from '../../../model/status.ts';
import { keyOf } from '../instance-key.ts';
import type { State } from '../state.ts';
import { probeAgain } from './ends.ts';
import { noteInterrupted } from './former-restoration.ts';

/** The heart has ended this instance, or its promoted role, if the lease covers it. */
export function noteKilled(state: State, status: InstanceStatus): void {
  if (state.level < RELEASE_LEVEL) return noteInterrupted(state, status);
  const { instance, node, role, outside } = status;
  const key = keyOf(status);
  const assignment = runNumberOf(status);
  const isPromoted = role === 'promoted';
  const isCovered = outside
    ? outside.isPending
    : isExclusive(instance) || isPromoted || state.runs.last(key)?.custody === 'gate';
  if (!isCovered || assignment === undefined || !works(status) || status.hasSuccessor) return;
  if (state.disarmed !== undefined || !isLeftAlone(state.config, instance, node)) return;
  if (!state.interrupted.some((it) => keyOf(it) === key))
    state.interrupted = [...state.interrupted, { instance, node, assignment, isPromoted }];
  // A person may have started or promoted it on another node.
  const isRival = (it: InstanceStatus): boolean =>
    it.node !== node && (isExclusive(instance) ? it.role === 'stopped' : works(it));
  probeAgain(state, new Set([primitiveOf(instance)]), isRival);
}

/** A promotion is ordered: a former primary on a node that is away is never recovered, whatever becomes of the new one. */
export function noteSuccessor(state: State, { action, instance }: Order): void {
  const id = primitiveOf(instance);
  if (action !== 'promote' || state.level < REPLACED_LEVEL || promotedMaxOf(state.config, id) > 1)
    return;
  const isAway = (it: Interrupted | InstanceStatus): boolean =>
    primitiveOf(it.instance) === id && state.members.get(it.node)?.presence !== 'joined';
  state.interrupted = state.interrupted.filter((it) => !it.isPromoted || !isAway(it));
  const former = [...state.instances.values()].filter((it) => it.role === 'promoted' && isAway(it));
  for (const status of former)
    state.instances.set(keyOf(status), { ...status, hasSuccessor: true });
}

/** Call it after each entry. */
export function followKills(state: State): void {
  if (state.interrupted.length > 0)
    state.interrupted = state.interrupted.filter((item) => !isOver(state, item));
}

function isOver(
  { config, members, instances }: State,
  { instance, node, isPromoted }: Interrupted,
): boolean {
  if (!isConfigured(config, instance) || !isLeftAlone(config, instance, node)) return true;
  const all = members.list
    .flatMap((member) => (member.presence === 'joined' ? instances.on(member.node) : []))
    .filter((it) => primitiveOf(it.instance) === primitiveOf(instance));
  // A plan would demote a copy that a person has promoted.
  if (all.some((it) => it.role === 'started' && isFoundPromoted(it.failed))) return true;
  const working = all.filter(works);
  const hasRole = !isPromoted || working.some(({ role }) => role === 'promoted');
  return hasRole && working.some((it) => it.instance === instance);
}
