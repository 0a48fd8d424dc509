/* The rules M1 to M3 of docs/dev/model/maintenance.md: which runs maintenance releases, and what their nodes report. */

import type { Command } from '../../../model/command.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { maintainedIn, staysInGate } from '../../../model/lease/outside.ts';
import { mayRunAlone } from '../../../model/lease/runs-alone.ts';
import { RELEASE_LEVEL } from '../../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../../model/outcome.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { influencesOf, reachedFrom, stopOrderOf } from '../../../model/runs/neighbours.ts';
import { isOutside } from '../../../model/runs/run-record.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import { keyOf } from '../instance-key.ts';
import { putStatus } from '../outside.ts';
import type { State } from '../state.ts';
import { endReleases } from './ends.ts';

/** Call it after each entry. `only`: the one primitive whose rows that has changed. */
export function followReleases(state: State, only?: ResourceId): void {
  if (only === undefined) followReleased(state);
  const { released = [], instances, orders, interrupted } = state;
  const ids = only === undefined ? released : released.includes(only) ? [only] : [];
  for (const id of ids) {
    const busy = new Set([...orders.of(id), ...interrupted].map(keyOf));
    for (const status of instances.of(id))
      if (status.role !== 'stopped' && !busy.has(keyOf(status)) && isDue(state, status))
        release(state, status);
  }
}

function followReleased(state: State): void {
  const before = state.released ?? [];
  const wanted = releasedIn(state);
  if (before.length + wanted.length === 0) return;
  const released = new Set(wanted);
  state.released = wanted.length === 0 ? undefined : wanted;
  const ended = new Set(before).difference(released);
  if (ended.size > 0) endReleases(state, ended);
}

function releasedIn({ config, level, disarmed, sections }: State): readonly ResourceId[] {
  if (config === undefined || level < RELEASE_LEVEL || disarmed !== undefined) return [];
  const own = maintainedIn(config);
  if (!config.options.maintenance && own.size === 0) return [];
  // Another site takes an automatic ticket after a time, whatever this one does.
  const users = (sections.needLease(config) ? config.rules : []).flatMap((rule) =>
    rule.kind === 'ticket' ? [...usersOf(config, rule.ticket).keys()] : [],
  );
  const ofTickets = reachedFrom(users, influencesOf(config).dependents);
  return allPrimitives(config)
    .filter((it) => !staysInGate(it) && !ofTickets.has(it.id))
    .flatMap(({ id }) => (config.options.maintenance || own.has(id) ? id : []));
}

function isDue({ members, runs }: State, status: InstanceStatus): boolean {
  const { node, outside, blocked, migratedTo, arrivingFrom, keepsLease } = status;
  if ((outside?.run ?? blocked ?? migratedTo ?? arrivingFrom ?? keepsLease) !== undefined)
    return false;
  if (status.isGivenUp) return false;
  const definition = runs.definitions.get(keyOf(status));
  return members.get(node)?.presence === 'joined' && !(definition && staysInGate(definition));
}

/** M1: the record outlives the lease from this entry on, even if the node never applies it. */
function release(state: State, { degraded, ...status }: InstanceStatus): void {
  const { assignment, outside, failed } = status;
  const record = state.runs.get(keyOf(status));
  const run = record?.assignment ?? record?.began;
  const isPending =
    assignment !== undefined || outside === undefined || mayBeStartedAlone(state, status);
  const { isStoppedByHand } = degraded ?? {};
  const marks = {
    ...(isStoppedByHand && { isStoppedByHand }),
    run,
    ...(isPending && { isPending }),
    ...(failed && { obstacle: failed.reason }),
  };
  putStatus(state, {
    ...status,
    ...(isStoppedByHand && { degraded }),
    assignment: undefined,
    outside: { ...outside, ...marks },
  });
}

/** The log may only have seen a run that a node of a pair has started alone. That run is in the gate nevertheless. */
function mayBeStartedAlone({ config, level, members }: State, status: InstanceStatus): boolean {
  return config !== undefined && members.size === 2 && mayRunAlone(status.instance, config, level);
}

/** M3: what cannot be released returns under the lease by an adoption. */
export function runReleased(
  state: State,
  command: Extract<Command, { kind: 'run-released' }>,
): Outcome {
  const { node, incarnation, run, obstacle } = command;
  const status = state.instances.get(keyOf(command));
  const member = state.members.get(node);
  if (member?.presence !== 'joined' || member.incarnation !== incarnation) return unchanged;
  if (status?.outside?.run !== run || !status.outside.isPending) return unchanged;
  const { isPending: _, ...outside } = status.outside;
  const change = obstacle === undefined ? { outside } : { outside: {}, keepsLease: obstacle };
  putStatus(state, { ...status, ...change });
  return applied;
}

/** The released primitives that can keep running while a node leaves: nothing that they need there is stopped. */
export function leftRunningOn(
  { config, released = [], instances }: State,
  node: NodeId,
): readonly ResourceId[] {
  if (config === undefined) return [];
  const stopping = instances
    .on(node)
    .filter(({ role, outside }) => role !== 'stopped' && outside?.run === undefined)
    .map(({ instance }) => primitiveOf(instance));
  const ending = reachedFrom(stopping, stopOrderOf(config).dependents);
  return released.filter((id) => !ending.has(id));
}

/** M5: a released service keeps writing on a lost node, so the file system or disk below it must not be taken over either. */
export function holdStorageOf(state: State, node: NodeId): void {
  const { config, level, runs } = state;
  if (config === undefined || level < RELEASE_LEVEL) return;
  const own = runs.list.filter((run) => run.node === node);
  const users = own.filter(isOutside).map(({ instance }) => primitiveOf(instance));
  if (users.length === 0) return;
  const needed = reachedFrom(users, stopOrderOf(config).prerequisites);
  for (const run of own) {
    if (run.custody === 'beyond' && needed.has(primitiveOf(run.instance)))
      runs.set({ ...run, custody: 'released' });
  }
}
