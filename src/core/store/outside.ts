/*
 * Instances that run outside the lease, and their adoption:
 *
 *   found (no assignment) --`judged`: its probes are done, no maintenance--> assigned --`adopted`--> an ordinary instance
 *         \--an obstacle, or it runs on another node too--> failed: it is stopped, and started again
 */

import { sortedBy, sortedTexts } from '../../base/order.ts';
import type { Command } from '../../model/command.ts';
import {
  type InstanceId,
  isExclusive,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../model/ids.ts';
import type { AdoptionVerdict } from '../../model/lease/disarmed.ts';
import { isLeftAlone, staysInGate } from '../../model/lease/outside.ts';
import { DISARMED_HOLD_LEVEL, MAINTENANCE_LEVEL, RELEASE_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import {
  type InstanceStatus,
  isAlive,
  type MemberStatus,
  promotionAttribute,
} from '../../model/status.ts';
import { storedTexts } from '../../model/stored-texts.ts';
import { kept } from '../../sections/kept/kept.ts';
import { AdoptionJudge, isFound, obstacleOf, othersOf, outsideOf } from './adoption-verdicts.ts';
import { definitionOn } from './definition-on.ts';
import { record } from './event-log.ts';
import { uncheckedCopy } from './fitness.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import { keepsRuns, noteAdopted, noteStatus } from './runs/run-notes.ts';
import { followPresence } from './runs/run-proofs.ts';
import type { State } from './state.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;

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
  return orders
    .of(primitiveOf(instance))
    .some((order) => order.instance === instance && (order.node === node || order.peer === node));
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
    const { degraded, unfit: _, ...rest } = status;
    const found = failed === undefined ? {} : { obstacle: failed.reason };
    const isStoppedByHand = state.level >= DISARMED_HOLD_LEVEL && degraded?.isStoppedByHand;
    putStatus(state, {
      ...rest,
      ...(isStoppedByHand && { degraded }),
      assignment: undefined,
      outside: { ...found, ...(isStoppedByHand && { isStoppedByHand }) },
    });
  }
}

/**
 * Keeps the records of what was found. Below `RELEASE_LEVEL` it also decides about each adoption.
 * @param only the one primitive whose rows the entry has changed
 */
export function followOutside(state: State, only?: ResourceId): void {
  if (state.outside === undefined) return;
  const judge = new AdoptionJudge(state);
  const rows = only === undefined ? outsideOf(state) : sortedBy(state.instances.of(only), keyOf);
  // All are judged by the same facts, so that two of one instance both fail.
  for (const status of rows.filter(isFound)) {
    const { instance, node, failed } = status;
    const key = instanceKey(instance, node);
    if (!state.runs.definitions.has(key) && !primitiveById(state.config, primitiveOf(instance))) {
      state.instances.delete(key);
      if (state.members.get(node)?.presence === 'joined') state.runs.delete(key);
      continue;
    }
    if (state.members.get(node)?.presence !== 'joined') continue;
    if (failed === undefined) forgetDeadOwners(state, status);
    if (failed === undefined && state.level >= RELEASE_LEVEL) continue;
    const verdict = judge.verdictOn(status);
    if (verdict !== undefined) carryOut(state, status, verdict);
  }
  const keys: string[] = [];
  for (const key of state.outside) if (state.instances.get(key)?.outside) keys.push(key);
  state.outside = keys.length === 0 ? undefined : keys;
}

/** Takes the leader's verdicts, as far as the facts that make an adoption safe, or a restart necessary, still hold. */
export function judged(state: State, { ifVersion, verdicts }: Of<'judged'>): Outcome {
  if (state.disarmed !== undefined || ifVersion !== state.configVersion) return unchanged;
  for (const verdict of verdicts) {
    const status = state.instances.get(keyOf(verdict));
    const member = state.members.get(verdict.node);
    if (status === undefined || !isFound(status) || status.failed !== undefined) continue;
    if (member?.presence !== 'joined' || member.incarnation !== verdict.incarnation) continue;
    const isSafe = obstacleOf(state, status) === undefined;
    if (isSafe === (verdict.obstacle === undefined)) carryOut(state, status, verdict);
  }
  return applied;
}

function carryOut(state: State, status: InstanceStatus, { obstacle }: AdoptionVerdict): void {
  const { instance, node, failed } = status;
  const key = instanceKey(instance, node);
  state.runs.define(key, state.runs.definitions.get(key) ?? definitionOn(state, instance, node));
  if (obstacle === undefined) assign(state, status);
  else if (failed === undefined) refuse(state, status, obstacle);
  else noteStatus(state, status);
}

/** A person has moved it, or its promoted role, in maintenance: its end on the former node was no failure. */
function forgetDeadOwners(state: State, status: InstanceStatus): void {
  const { node } = status;
  for (const other of formerOwnersOf(state, status)) {
    const { instance } = other;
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

function formerOwnersOf(
  state: State,
  { instance, node, role }: InstanceStatus,
): readonly InstanceStatus[] {
  if (isExclusive(instance)) return othersOf(state, instance, node);
  if (role !== 'promoted' || state.level < RELEASE_LEVEL) return [];
  const copies = sortedBy(state.instances.of(primitiveOf(instance)), keyOf);
  const isMember = (id: NodeId): boolean => state.members.get(id)?.presence === 'joined';
  return copies.filter((it) => it.node !== node && it.role === 'promoted' && isMember(it.node));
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
