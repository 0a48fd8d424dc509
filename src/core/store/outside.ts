/*
 * Instances that run outside the lease, and their adoption:
 *
 *   found (no assignment) --its probes are done, no maintenance--> assigned --`adopted`--> an ordinary instance
 *         \--an obstacle, or it runs on another node too--> failed: it is stopped, and started again
 */

import { sortedTexts } from '../../base/order.ts';
import type { Command } from '../../model/command.ts';
import {
  type InstanceId,
  isExclusive,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../model/ids.ts';
import { isLeftAlone, staysInGate } from '../../model/lease/outside.ts';
import { MAINTENANCE_LEVEL, RELEASE_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { listText } from '../../model/reason-text.ts';
import { primitiveById, promotedMaxOf } from '../../model/resources/resources.ts';
import { isConfigured } from '../../model/runs/configured-instance.ts';
import { influencesOf, reachedFrom } from '../../model/runs/neighbours.ts';
import {
  type InstanceStatus,
  isAlive,
  type MemberStatus,
  promotionAttribute,
} from '../../model/status.ts';
import { storedTexts } from '../../model/stored-texts.ts';
import { kept } from '../../sections/kept/kept.ts';
import { definitionOn } from './definition-on.ts';
import { record } from './event-log.ts';
import { uncheckedCopy } from './fitness.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import { mayRun } from './may-run.ts';
import { keepsRuns, noteAdopted, noteStatus } from './runs/run-notes.ts';
import { followPresence } from './runs/run-proofs.ts';
import type { State } from './state.ts';
import { lackingProbes } from './unconfirmed.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;

function outsideOf({ outside = [], instances }: State): readonly InstanceStatus[] {
  return outside.flatMap((key) => instances.get(key) ?? []).filter((it) => it.outside);
}

/**
 * A5 below `RUNS_LEVEL`: whether a node runs something outside the lease that the cluster would start elsewhere after its loss. What a person has
 * started beside an armed cluster, and the cluster does not take over, was never protected.
 */
export function runsOutside(state: State, node: NodeId): boolean {
  return outsideOf(state).some(({ instance, role, failed, outside, node: place }) => {
    if (place !== node || (!isExclusive(instance) && role !== 'promoted')) return false;
    const isTakenOver = failed === undefined || outside?.isFromDisarmed === true;
    return (
      state.disarmed !== undefined || (isTakenOver && !isLeftAlone(state.config, instance, node))
    );
  });
}

/** The cluster is armed again. */
export function noteArmed(state: State): void {
  for (const status of outsideOf(state)) {
    const outside = { ...status.outside, isFromDisarmed: true } as const;
    // The status of a node that is proven off must not become a record again.
    if (keepsRuns(state)) state.instances.set(keyOf(status), { ...status, outside });
    else putStatus(state, { ...status, outside });
  }
}

/** The primitives that are about to be taken over, and all that depend on them. A plan for these would be for other facts. */
export function awaitingAdoption(state: State): ReadonlySet<ResourceId> {
  const { config, outside, disarmed } = state;
  if (config === undefined || outside === undefined || disarmed !== undefined) return new Set();
  const found = outsideOf(state).filter(
    (it) =>
      (it.failed === undefined || awaitsProbe(state, it)) &&
      isWorking(state, it.node) &&
      (it.assignment !== undefined || !isLeftAlone(config, it.instance, it.node)),
  );
  const ids = found.map(({ instance }) => primitiveOf(instance));
  return reachedFrom(ids, influencesOf(config).dependents);
}

export function isWorking({ members }: State, node: NodeId): boolean {
  const member = members.get(node);
  return member?.presence === 'joined' && member.behind === undefined;
}

export function putStatus(state: State, status: InstanceStatus): void {
  const key = instanceKey(status.instance, status.node);
  state.instances.set(key, status);
  // Snapshots do not have `probedOnly`, so no record may depend on it.
  const isOfProbe = status.role !== 'stopped' && state.probedOnly.delete(key);
  if (isOfProbe && !keepsRuns(state)) state.runs.dropUnused(key);
  noteStatus(state, status);
  if (status.outside === undefined || state.outside?.includes(key)) return;
  state.outside = sortedTexts([...(state.outside ?? []), key]);
}

export function stoppedStatus(instance: InstanceId, node: NodeId, sinceMs: number): InstanceStatus {
  const unowned = { assignment: undefined, failed: undefined, blocked: undefined };
  return { instance, node, role: 'stopped', ...unowned, sinceMs };
}

export function hasOrder({ orders }: State, instance: InstanceId, node: NodeId): boolean {
  return [...orders.values()].some(
    (order) => order.instance === instance && (order.node === node || order.peer === node),
  );
}

export function adopted(state: State, command: Of<'adopted'>): Outcome {
  const { instance, node, incarnation, assignment, obstacle, atMs } = command;
  const status = state.instances.get(instanceKey(instance, node));
  if (state.members.get(node)?.incarnation !== incarnation) return unchanged;
  if (status?.assignment !== assignment || !status.outside || status.failed) return unchanged;
  if (obstacle === undefined) {
    const { outside: _, ...inside } = status;
    putStatus(state, inside);
    noteAdopted(state, inside);
    record(state, atMs, { kind: 'adopted', instance, node });
  } else refuse(state, status, obstacle);
  followPresence(state, node); // The report may have come after the loss of its node.
  return applied;
}

/** While the cluster is disarmed no node owns anything, except what an order is still changing or cannot be released. */
export function disownAll(state: State): void {
  const ordered = new Set(
    [...state.orders.values()].map((it) => instanceKey(it.instance, it.node)),
  );
  for (const [key, status] of [...state.instances]) {
    const { node, role, assignment, outside, blocked, failed } = status;
    if (role === 'stopped' || (assignment === undefined && outside !== undefined)) continue;
    const isMoving = (status.migratedTo ?? status.arrivingFrom) !== undefined;
    if (blocked !== undefined || isMoving || ordered.has(key)) continue;
    if (state.members.get(node)?.presence !== 'joined') continue;
    const definition = state.runs.definitions.get(key);
    if (definition !== undefined && staysInGate(definition)) continue;
    const { degraded: _, unfit: __, ...rest } = status;
    const found = failed === undefined ? {} : { obstacle: failed.reason };
    putStatus(state, { ...rest, assignment: undefined, outside: found });
  }
}

/** Decides about each instance that was found, as soon as that is possible. */
export function followOutside(state: State): void {
  if (state.outside === undefined) return;
  let isProbed: ((id: ResourceId) => boolean) | undefined;
  // All are judged by the same facts, so that two of one instance both fail.
  const found = outsideOf(state).filter(({ assignment }) => assignment === undefined);
  let doubted: ReadonlySet<ResourceId> | undefined;
  for (const status of found) {
    const { instance, node, failed } = status;
    const key = instanceKey(instance, node);
    if (!state.runs.definitions.has(key) && !primitiveById(state.config, primitiveOf(instance))) {
      state.instances.delete(key);
      if (state.members.get(node)?.presence === 'joined') state.runs.delete(key);
      continue;
    }
    if (state.members.get(node)?.presence !== 'joined') continue;
    if (failed === undefined) forgetDeadOwners(state, status);
    const isKept = isLeftAlone(state.config, instance, node);
    if (state.disarmed !== undefined || (isKept && !needsLeaseBack(state, status))) continue;
    doubted ??= new Set(probedAgain(state));
    const isOld = state.level >= RELEASE_LEVEL && status.lookAgain && !isWorking(state, node);
    if (isOld || doubted.has(primitiveOf(instance))) continue;
    const obstacle = obstacleOf(state, status);
    if (isKept && obstacle !== undefined) continue;
    if (obstacle === undefined) isProbed ??= probedIn(state);
    if (obstacle === undefined && !isProbed?.(primitiveOf(instance))) continue;
    const definition = state.runs.definitions.get(key) ?? definitionOn(state, instance, node);
    state.runs.define(key, definition);
    if (obstacle === undefined) assign(state, status);
    else if (failed === undefined) refuse(state, status, obstacle);
    else noteStatus(state, status);
  }
  const keys = outsideOf(state).map(({ instance, node }) => instanceKey(instance, node));
  state.outside = keys.length === 0 ? undefined : keys;
}

/** M3: the cluster has started it, and leaves it alone in a way that keeps the lease. */
function needsLeaseBack({ config, level, runs, released }: State, status: InstanceStatus): boolean {
  if (level < RELEASE_LEVEL || runs.get(keyOf(status))?.custody !== 'released') return false;
  // A run whose resource was renamed or removed only waits for its stop.
  if (!isConfigured(config, status.instance)) return false;
  return status.keepsLease !== undefined || !released?.includes(primitiveOf(status.instance));
}

/** The primitives with a status that is to be probed again, as at the end of a maintenance. */
function probedAgain(state: State): readonly ResourceId[] {
  return [...state.instances.values()].flatMap((it) =>
    awaitsProbe(state, it) ? primitiveOf(it.instance) : [],
  );
}

/** A probe beside a run under a previous name follows the stop of that run, so nothing may wait for it first. */
function awaitsProbe(state: State, { instance, node, lookAgain }: InstanceStatus): boolean {
  if (!lookAgain || state.level < RELEASE_LEVEL || !isWorking(state, node)) return false;
  const runs = state.runs.concerning(primitiveOf(instance));
  return (
    isConfigured(state.config, instance) && !runs.some((run) => run.node === node && run.former)
  );
}

/** A person has moved it in maintenance: its end on the former node was no failure. */
function forgetDeadOwners(state: State, { instance, node }: InstanceStatus): void {
  if (!isExclusive(instance)) return;
  for (const other of othersOf(state, instance, node)) {
    const nodes = state.level < RELEASE_LEVEL ? [node] : [node, other.node];
    if (!nodes.some((it) => isLeftAlone(state.config, instance, it))) continue;
    const isDead = other.assignment !== undefined && other.blocked === undefined && !isAlive(other);
    const isOrdered = keepsRuns(state) && hasOrder(state, instance, other.node);
    if (!isDead || isOrdered) continue;
    const endedMs = other.failed?.atMs;
    putStatus(state, stoppedStatus(instance, other.node, endedMs ?? state.lastMs));
    if (state.level < MAINTENANCE_LEVEL) continue;
    state.failures = state.failures.filter(
      (it) => keyOf(it) !== keyOf(other) || it.atMs !== endedMs,
    );
  }
}

function othersOf(state: State, instance: InstanceId, node: NodeId): readonly InstanceStatus[] {
  return state.members.list
    .flatMap((other) => state.instances.get(instanceKey(instance, other.node)) ?? [])
    .filter((status) => status.node !== node && status.role !== 'stopped');
}

/** A primitive waits for its own probes, and for those of the primitives that can move it; below `RUNS_LEVEL` for all. */
function probedIn(state: State): (id: ResourceId) => boolean {
  const { config, orders, members } = state;
  const probes = [...orders.values()].filter(
    ({ action, node }) => action === 'probe' && isWorking(state, node),
  );
  const open = [
    ...probes.map(({ instance }) => primitiveOf(instance)),
    ...probedAgain(state),
    ...members.list.flatMap(({ node }) =>
      isWorking(state, node) ? lackingProbes(state, node) : [],
    ),
  ];
  if (config === undefined || !keepsRuns(state)) return () => open.length === 0;
  const { dependents, prerequisites } = influencesOf(config);
  const waiting = reachedFrom(open, dependents, prerequisites);
  return (id) => !waiting.has(id);
}

/** Why an instance that was found needs a restart; undefined: it can be taken over. */
function obstacleOf(state: State, status: InstanceStatus): string | undefined {
  const { instance, node, role, outside, failed } = status;
  if (failed !== undefined || outside?.obstacle !== undefined) {
    return outside?.obstacle ?? failed?.reason;
  }
  const id = primitiveOf(instance);
  const own = state.runs.get(instanceKey(instance, node));
  if (own?.hasMissedRestart)
    return 'it has missed a restart or a new secret while its node was away';
  const isForeign = own?.custody === 'foreign';
  const [former] = state.runs
    .concerning(id)
    .filter((run) => isForeign && run.node === node && run.successors?.includes(id));
  if (former !== undefined) return `it was started as ${former.instance}, which has to stop`;
  const orders = [...state.orders.values()];
  const counts = (other: { readonly node: NodeId }): boolean =>
    other.node !== node && mayRun(state, other.node, instance);
  const nodesOf = (items: readonly { readonly node: NodeId }[]): readonly NodeId[] =>
    sortedTexts(new Set([node, ...items.filter(counts).map((item) => item.node)]));
  const starts = orders.filter((order) => order.instance === instance && order.action === 'start');
  const places = nodesOf([...othersOf(state, instance, node), ...starts]);
  if (places.length > 1) return `it runs on ${listText(places)}`;
  if (role !== 'promoted') return undefined;
  const holders = nodesOf([
    ...[...state.instances.values()].filter(
      (other) => other.role === 'promoted' && primitiveOf(other.instance) === id,
    ),
    ...orders.filter((order) => order.action === 'promote' && primitiveOf(order.instance) === id),
  ]);
  const isRemoved = own?.former !== undefined;
  const isTooMany = holders.length > (isRemoved ? 1 : promotedMaxOf(state.config, id));
  return isTooMany ? `it is promoted on ${listText(holders)}` : undefined;
}

/** The assignment takes the number of an order, so that it is newer than all before. */
function assign(state: State, status: InstanceStatus): void {
  const { instance, node, role } = status;
  putStatus(state, uncheckedCopy(state, { ...status, assignment: state.nextOrder }));
  state.nextOrder += 1;
  // M6: a person has started or left it here, and so not on a node that is away.
  for (const run of state.runs.concerning(primitiveOf(instance)))
    if (run.isSuspected) state.runs.delete(keyOf(run));
  // The proof that a former owner is off does not last beyond its next join, which forgets this status too.
  for (const other of othersOf(state, instance, node)) {
    state.instances.delete(instanceKey(instance, other.node));
    state.runs.dropUnused(instanceKey(instance, other.node));
  }
  if (role === 'promoted') keepPromoted(state, status);
}

/** Many agents set the score only in their start or promotion. Without the best score, a copy that a person has promoted would be demoted. */
function keepPromoted(state: State, { instance, node }: InstanceStatus): void {
  const name = promotionAttribute(primitiveOf(instance));
  const member = state.members.get(node);
  const isCurrent = state.level >= RELEASE_LEVEL;
  const written = (id: NodeId): string | undefined =>
    state.sections.of(kept).get(id)?.[name] ?? state.config?.nodes[id]?.attributes[name];
  const scoreOf = (it: MemberStatus): number =>
    Number(it.attributes?.[name] ?? (isCurrent ? written(it.node) : undefined));
  const best = Math.max(1, ...state.members.list.map(scoreOf).filter(Number.isFinite));
  if (member === undefined || member.attributes?.[name] === 'INFINITY') return;
  if (isCurrent ? scoreOf(member) >= best : member.attributes?.[name] !== undefined) return;
  const score = String(best);
  state.members.set(node, { ...member, attributes: { ...member.attributes, [name]: score } });
}

/** Like any instance that was found running, it needs a repair, and that is no failure that counts. */
function refuse(state: State, status: InstanceStatus, obstacle: string): void {
  const { instance, node, role } = status;
  const { lastMs: atMs } = state;
  const what = {
    instance,
    node,
    action: 'monitor',
    exitCode: role === 'promoted' ? 8 : 0,
  } as const;
  const failed = { ...what, reason: storedTexts.isFound, atMs };
  putStatus(state, {
    ...status,
    assignment: undefined,
    failed,
    outside: { ...status.outside, obstacle },
  });
  record(state, atMs, { kind: 'failed', ...what, text: `${storedTexts.isFound}; ${obstacle}` });
}
