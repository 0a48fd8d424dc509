/*
 * The rules A1 to A5 of docs/dev/model/disarm.md in the replicated state. While `state.disarmed` is set, the store takes no
 * order that could start anything.
 */

import { sortedTexts } from '../../base/order.ts';
import type { Command, NewOrder } from '../../model/command.ts';
import { isProofOf } from '../../model/fencing/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Disarmed } from '../../model/lease/disarmed.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { record } from './event-log.ts';
import { endFencing, fenceLost } from './fencing.ts';
import { disownAll, noteArmed, runsOutside } from './outside.ts';
import { keepsRuns } from './runs/run-notes.ts';
import { noteSighting } from './sightings.ts';
import type { State } from './state.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;

export function disarm(state: State, command: Omit<Of<'disarm'>, 'kind'>): Outcome {
  const { manager, reason, forMs, by, atMs } = command;
  const before = state.disarmed;
  const isOn = before?.phase === 'on';
  if (isOn && before.manager !== undefined) {
    return before.manager === manager
      ? unchanged
      : refused('conflict', `the cluster is disarmed already: it watches ${before.manager}`);
  }
  const plan = { manager, reason, untilMs: forMs === undefined ? undefined : atMs + forMs };
  if (isOn && manager === undefined) {
    if ((forMs ?? before.untilMs) === undefined && reason === before.reason) return unchanged;
    state.disarmed = { ...before, ...plan };
    return applied;
  }
  const members = state.members.list;
  const joined = members.filter(({ presence }) => presence === 'joined').map(({ node }) => node);
  // Another manager also acts on nodes that are away.
  const concerned = manager === undefined ? joined : members.map(({ node }) => node);
  const unarmed = union(before?.unarmed ?? [], concerned);
  const since = { index: state.index, by, sinceMs: atMs };
  state.disarmed = { phase: 'on', ...since, ...plan, holding: joined, unarmed };
  state.interrupted = [];
  state.wishes = [];
  record(state, atMs, { kind: 'disarmed', by, manager });
  for (const { node } of members) endFencing(state, node, 'the cluster was disarmed', atMs);
  return applied;
}

export function arm(state: State, { isDue, by, atMs }: Of<'arm'>): Outcome {
  const before = state.disarmed;
  if (before?.phase !== 'on') return unchanged;
  if (isDue && (before.untilMs ?? Number.POSITIVE_INFINITY) > atMs) return unchanged;
  const { manager, unarmed } = before;
  const since = { index: state.index, by, sinceMs: atMs };
  state.disarmed = { phase: 'ending', ...since, manager, holding: [], unarmed };
  record(state, atMs, { kind: 'arming', by });
  voidDiskRecords(state);
  for (const { node, presence, incarnation } of state.members.list) {
    const isAway = presence === 'lost' || presence === 'down';
    if (isAway && unarmed.includes(node)) fenceLost(state, node, incarnation, atMs);
  }
  return applied;
}

/** D5: a disarmed node has stopped reading its slot, so its record there proves nothing. */
function voidDiskRecords(state: State): void {
  const { disksSince } = state.fencing;
  if (disksSince === undefined) return;
  const renewed = Object.keys(disksSince).map((device) => [device, state.index] as const);
  state.fencing = { ...state.fencing, disksSince: Object.fromEntries(renewed) };
}

export function released(state: State, command: Of<'released'>): Outcome {
  const { node } = command;
  const disarmed = reportedIn(state, command, 'on');
  if (disarmed?.holding.includes(node) !== true) return unchanged;
  const others = disarmed.unreleased?.filter((item) => item.node !== node) ?? [];
  const holding = without(disarmed.holding, node);
  state.disarmed = { ...disarmed, holding, unreleased: [...others, ...command.unreleased] };
  return applied;
}

/** A3. */
export function armed(state: State, command: Of<'armed'>): Outcome {
  const { node, atMs } = command;
  const disarmed = reportedIn(state, command, 'ending');
  if (disarmed?.unarmed.includes(node) !== true) return unchanged;
  for (const sighting of command.sightings) noteSighting(state, node, sighting, atMs);
  state.disarmed = { ...disarmed, unarmed: without(disarmed.unarmed, node) };
  return applied;
}

/** Undefined: the report is about another phase, or of an incarnation that is over. */
function reportedIn(
  { disarmed, members }: State,
  { node, incarnation, index }: Of<'released' | 'armed'>,
  phase: Disarmed['phase'],
): Disarmed | undefined {
  const member = members.get(node);
  const isMember = member?.presence === 'joined' && member.incarnation === incarnation;
  return isMember && disarmed?.phase === phase && disarmed.index === index ? disarmed : undefined;
}

/** A5 below `RUNS_LEVEL`, where a join forgets what a member runs: the whole cluster waits for it. */
export function noteMemberEnds(state: State, node: NodeId, atMs: number): void {
  if (keepsRuns(state) || !runsOutside(state, node)) return;
  const since = { index: state.index, by: 'the cluster', sinceMs: atMs };
  state.disarmed ??= { phase: 'ending', ...since, holding: [], unarmed: [] };
  state.disarmed = { ...state.disarmed, unarmed: union(state.disarmed.unarmed, [node]) };
}

/** A1: a node joins, or becomes known. */
export function noteArrival(state: State, node: NodeId): void {
  const { disarmed } = state;
  if (disarmed?.phase !== 'on') return;
  const isJoined = state.members.get(node)?.presence === 'joined';
  if (!isJoined && disarmed.manager === undefined) return;
  const holding = isJoined ? union(disarmed.holding, [node]) : disarmed.holding;
  state.disarmed = { ...disarmed, holding, unarmed: union(disarmed.unarmed, [node]) };
}

export function isUnarmed({ disarmed }: Pick<State, 'disarmed'>, node: NodeId): boolean {
  return disarmed?.unarmed.includes(node) === true;
}

/** Whether the resources of a node stay when it leaves. No other node could start them before the whole cluster is armed. */
export function leavesAllRunning(state: State, node: NodeId): boolean {
  if (state.disarmed === undefined) return false;
  const ownsNothing = state.instances.on(node).every(({ assignment }) => assignment === undefined);
  return ownsNothing || isUnarmed(state, node);
}

/** Removes the mark of a node that is confirmed to be off. Returns whether it had one. */
export function confirmUnarmed(state: State, node: NodeId): boolean {
  const { disarmed } = state;
  if (disarmed === undefined || !isUnarmed(state, node)) return false;
  state.disarmed = { ...disarmed, unarmed: without(disarmed.unarmed, node) };
  return true;
}

/** A2. A node that is armed again may stop what it owns, so that it can leave. */
export function whyNotWhileDisarmed(state: State, { action, node }: NewOrder): string | undefined {
  if (state.disarmed === undefined || action === 'probe') return undefined;
  return action === 'stop' && !isUnarmed(state, node) ? undefined : 'the cluster is disarmed';
}

/** What follows from any entry while the cluster is disarmed. */
export function followDisarmed(state: State): void {
  const before = state.disarmed;
  if (before === undefined) return;
  const isJoined = (node: NodeId): boolean => state.members.get(node)?.presence === 'joined';
  const isOn = before.phase === 'on';
  const holding = before.holding.filter((node) => mayRunResources(state, node) && isJoined(node));
  const unarmed = before.unarmed.filter(
    (node) => mayRunResources(state, node) && (isOn || isJoined(node) || !isOff(state, node)),
  );
  const isOver = !isOn && unarmed.length === 0;
  state.disarmed = isOver ? undefined : { ...before, holding, unarmed };
  if (isOver) noteArmed(state);
  if (isOver) record(state, state.lastMs, { kind: 'armed' });
  if (isOn) disownAll(state);
}

function mayRunResources({ members, config }: State, node: NodeId): boolean {
  const member = members.get(node);
  return member !== undefined && !member.isSharedWitness && config?.nodes[node]?.role !== 'witness';
}

/** A4: the end of a lease is no proof. */
function isOff({ members, fencing }: State, node: NodeId): boolean {
  const { proof = 'lease', incarnation = 0 } = members.get(node) ?? {};
  return proof !== 'lease' || fencing.requests.some((it) => isProofOf(it, node, incarnation));
}

function union(some: readonly NodeId[], others: readonly NodeId[]): readonly NodeId[] {
  return sortedTexts(new Set([...some, ...others]));
}

function without(nodes: readonly NodeId[], node: NodeId): readonly NodeId[] {
  return nodes.filter((other) => other !== node);
}
