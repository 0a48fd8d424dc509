import { canonicalJson } from '../../base/canonical-json.ts';
import type { Command } from '../../model/command.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { awaitsFencing } from '../../model/fencing/failure-fencing.ts';
import { keepsSlots } from '../../model/fencing/fence-disk.ts';
import {
  FENCE_HISTORY_KEPT,
  type FencePhase,
  type FenceRequest,
  type FenceTry,
  fenceDefaults,
  isPending,
  isProofOf,
  levelsFor,
  mayLookAt,
  tryUnderWay,
  withTry,
  withTryEnd,
} from '../../model/fencing/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import { isHandsOff } from '../../model/lease/released.ts';
import { URGED_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { storedTexts } from '../../model/stored-texts.ts';
import { record } from './event-log.ts';
import { noteOff } from './runs/run-proofs.ts';
import type { State } from './state.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;
type Wanted = Omit<Of<'fence'>, 'kind'>;

/** A node is to be fenced: a new request, or another series of rounds for one that was given up. */
export function fence(state: State, command: Of<'fence'>): Outcome {
  if (state.disarmed?.phase === 'on') return refused('unsafe', 'a disarmed cluster fences no node');
  if (levelsFor(state.config?.fencing, command.node).length === 0) {
    return refused('not-found', `no fence device can fence ${command.node}`);
  }
  const member = state.members.get(command.node);
  if (member === undefined) return refused('not-found', `there is no node ${command.node}`);
  const isPresent = member.presence === 'joined' || member.presence === 'lost';
  const incarnation = isPresent ? member.incarnation : 0;
  if (incarnation !== command.incarnation) {
    return refused('stale', `${command.node} has another incarnation by now`);
  }
  // The request for a node that is down by now may still be held back: it is the one that a person urges.
  const earlier = state.fencing.requests.find(
    (request) =>
      request.node === command.node &&
      request.incarnation === member.incarnation &&
      isPending(request),
  );
  const isUrged = earlier !== undefined && member.presence === 'down' && state.level >= URGED_LEVEL;
  const wanted = isUrged ? { ...command, incarnation: earlier.incarnation } : command;
  return wantFenced(state, wanted) ? applied : unchanged;
}

/**
 * Returns whether something changed. There is never a second request for the same node; but one that was given up
 * begins again, and a person's request is no longer held back by the storm brake.
 */
export function wantFenced(state: State, wanted: Wanted): boolean {
  const { node, incarnation, action, cause, by, atMs } = wanted;
  const standing = state.fencing.requests.find(
    (request) => request.node === node && request.incarnation === incarnation && isPending(request),
  );
  if (standing !== undefined) {
    const isUrged = standing.phase === 'open' && cause.kind === 'asked';
    if (standing.phase !== 'failed' && (!isUrged || standing.cause.kind === 'asked')) return false;
    record(state, atMs, { kind: 'fence-wanted', node, action, cause, by });
    const start = standing.phase === 'failed' ? fromStart : {};
    replace(state, { ...standing, ...start, phase: 'open', sinceMs: atMs, action, cause, by });
    return true;
  }
  record(state, atMs, { kind: 'fence-wanted', node, action, cause, by });
  const request: FenceRequest = {
    id: state.nextFence,
    node,
    incarnation,
    action,
    cause,
    by,
    atMs,
    phase: 'open',
    sinceMs: atMs,
    ...fromStart,
    on: [],
    tries: [],
  };
  state.nextFence += 1;
  setRequests(state, [...state.fencing.requests, request]);
  return true;
}

const fromStart = { rounds: 0, level: 0, levelFailed: false, off: [] } as const;

/** A lost node is fenced automatically if that is possible, unless it was fenced already. */
export function fenceLost(state: State, node: NodeId, incarnation: number, atMs: number): void {
  const fencing = isHandsOff(state) ? undefined : state.config?.fencing;
  if (fencing === undefined || levelsFor(fencing, node).length === 0) return;
  if (state.fencing.requests.some((request) => isProofOf(request, node, incarnation))) return;
  const cause = { kind: 'lost' } as const;
  wantFenced(state, { node, incarnation, action: fencing.action, cause, by: 'cluster', atMs });
}

/** T5: what a node did before it continued alone is part of the history, and the proof for what comes next. */
export function fencedAlone(state: State, command: Of<'alone'>): void {
  const { peer: node, incarnation, tries, off, atMs } = command;
  const action = state.config?.fencing?.action ?? fenceDefaults.action;
  const cause = { kind: 'lost' } as const;
  wantFenced(state, { node, incarnation, action, cause, by: 'cluster', atMs });
  for (const request of state.fencing.requests) {
    if (request.node !== node || request.incarnation !== incarnation || !isPending(request))
      continue;
    replace(state, { ...request, phase: 'proven', sinceMs: atMs, tries, off });
  }
  for (const { device, action: tried, end } of tries) {
    if (end === undefined) continue;
    const kind = end.succeeded ? 'fence-done' : 'fence-tried';
    record(state, atMs, { kind, node, device, action: tried, text: end.reason });
  }
}

export function fenceTry(state: State, command: Of<'fence-try'>): Outcome {
  const { rounds, level, device, action, runner, runnerIncarnation, atMs } = command;
  const request = requestOf(state, command.request);
  const fits = action === 'off' ? request?.phase === 'open' : request?.phase === 'proven';
  if (request === undefined || !fits) return refused('stale', 'nothing is to be tried there now');
  if (tryUnderWay(request) !== undefined) {
    return refused('stale', `a device is at work on ${request.node} already`);
  }
  const member = state.members.get(runner);
  if (member?.presence !== 'joined' || member.incarnation !== runnerIncarnation) {
    return refused('stale', `${runner} is no member now`);
  }
  const number = (request.tries.at(-1)?.number ?? 0) + 1;
  const next: FenceTry = {
    number,
    device,
    action,
    runner,
    runnerIncarnation,
    atMs,
    end: undefined,
  };
  replace(state, withTry(request, { rounds, level }, next));
  record(state, atMs, { kind: 'fence-begun', node: request.node, device, action, runner });
  return applied;
}

export function fenceResult(state: State, command: Of<'fence-result'>): Outcome {
  const { succeeded, reason, atMs } = command;
  const request = requestOf(state, command.request);
  const open = request === undefined ? undefined : tryUnderWay(request);
  if (request === undefined || open === undefined || open.number !== command.try) return unchanged;
  const { device, action } = open;
  const end = { succeeded, reason, atMs };
  replace(state, withTryEnd(request, open, end));
  const kind = succeeded ? 'fence-done' : 'fence-tried';
  record(state, atMs, { kind, node: request.node, device, action, text: reason });
  return applied;
}

const phasesBefore: Readonly<Record<Of<'fence-phase'>['phase'], FencePhase>> = {
  open: 'failed',
  proven: 'open',
  failed: 'open',
  over: 'proven',
};

export function fencePhase(state: State, command: Of<'fence-phase'>): Outcome {
  const { phase, reason, atMs } = command;
  const request = requestOf(state, command.request);
  if (request?.phase !== phasesBefore[phase]) return unchanged;
  const start = phase === 'open' ? fromStart : {};
  replace(state, { ...request, ...start, phase, sinceMs: atMs });
  // A node that was no member at the request gets no entry `down`.
  if (phase === 'proven' && request.incarnation === 0) noteOff(state, request.node);
  if (phase === 'failed') {
    record(state, atMs, { kind: 'fence-failed', node: request.node, text: reason });
  }
  return applied;
}

/** The incarnation ended in another way, so nothing more has to be done about it. */
export function endFencing(state: State, node: NodeId, text: string, atMs: number): void {
  for (const request of state.fencing.requests) {
    if (request.node !== node || !isPending(request)) continue;
    const isProven = request.phase === 'proven';
    const end = { succeeded: false, reason: text, atMs };
    const tries = request.tries.map((item) => (item.end === undefined ? { ...item, end } : item));
    replace(state, { ...request, tries, phase: isProven ? 'over' : 'void', sinceMs: atMs });
    if (!isProven) record(state, atMs, { kind: 'fence-void', node, text });
  }
}

/**
 * Nodes were to be fenced because something failed there. If that is cleaned up, it will be
 * stopped, so the fencing is not needed. A device that is already at work is not interrupted.
 */
export function endStopFencing(state: State, atMs: number): void {
  for (const request of state.fencing.requests) {
    const { cause, node, phase } = request;
    if (!('instance' in cause) || tryUnderWay(request) !== undefined) continue;
    if (phase !== 'open' && phase !== 'failed') continue;
    if (state.members.get(node)?.presence !== 'joined') continue;
    const isStuck = [...state.instances.values()].some(
      (item) =>
        item.node === node &&
        (item.blocked !== undefined ||
          (item.failed !== undefined && awaitsFencing(state.config, item.failed))),
    );
    if (isStuck) continue;
    replace(state, { ...request, phase: 'void', sinceMs: atMs });
    const text = `${cause.instance} ${storedTexts.isCleanedUp}`;
    record(state, atMs, { kind: 'fence-void', node, text });
  }
}

export function fenceChecked(state: State, command: Of<'fence-checked'>): Outcome {
  const { device, runner, succeeded, reason, asked, report, atMs } = command;
  const isKnown = state.config?.fencing?.devices.some((item) => item.id === device) ?? false;
  if (!isKnown || !state.members.has(runner)) return unchanged;
  const { checks } = state.fencing;
  const before = checks.find((item) => item.device === device && item.runner === runner);
  const provenAtMs = succeeded ? atMs : before?.provenAtMs;
  const check = { device, runner, succeeded, reason, atMs, provenAtMs, asked, report };
  state.fencing = {
    ...state.fencing,
    checks: [...checks.filter((item) => item !== before), check],
  };
  if (!succeeded && before?.succeeded !== false) {
    record(state, atMs, { kind: 'fence-device-failed', device, node: runner, text: reason });
  } else if (succeeded && before?.succeeded === false) {
    record(state, atMs, { kind: 'fence-device-mended', device, node: runner, text: reason });
  }
  return applied;
}

/** All devices are checked now. That also settles the complaint of a node about the device that was to fence it. */
export function fenceCheck(state: State): Outcome {
  const devices = state.config?.fencing?.devices ?? [];
  const checks = state.fencing.checks.filter(({ device, runner }) =>
    devices.some((item) => item.id === device && mayLookAt(item, runner)),
  );
  state.fencing = { ...state.fencing, checks, checkAsked: state.index };
  return applied;
}

/** Results about devices that were removed or changed are void: these are to be checked again. */
export function forgetChecks(state: State, before: ClusterConfig | undefined): void {
  const definition = (config: ClusterConfig | undefined, id: string): string =>
    canonicalJson(config?.fencing?.devices.find((device) => device.id === id) ?? null);
  const checks = state.fencing.checks.filter(
    ({ device }) => definition(before, device) === definition(state.config, device),
  );
  if (checks.length !== state.fencing.checks.length) state.fencing = { ...state.fencing, checks };
}

/** D5: records on the disks of a device are void once its disks or slots have changed. */
export function noteDisks(state: State, before: ClusterConfig | undefined): void {
  const known = state.fencing.disksSince;
  const since = (state.config?.fencing?.devices ?? []).flatMap((device) => {
    if (device.disks === undefined) return [];
    const former = before?.fencing?.devices.find(({ id }) => id === device.id);
    const kept = keepsSlots(former, device) ? known?.[device.id] : undefined;
    return [[device.id, kept ?? state.index] as const];
  });
  if (known === undefined && since.length === 0) return;
  state.fencing = { ...state.fencing, disksSince: Object.fromEntries(since) };
}

function requestOf(state: State, id: number): FenceRequest | undefined {
  return state.fencing.requests.find((request) => request.id === id);
}

function replace(state: State, changed: FenceRequest): void {
  setRequests(
    state,
    state.fencing.requests.map((request) => (request.id === changed.id ? changed : request)),
  );
}

function setRequests(state: State, requests: readonly FenceRequest[]): void {
  const over = requests.filter((request) => !isPending(request));
  const dropped = new Set(over.slice(0, Math.max(0, over.length - FENCE_HISTORY_KEPT)));
  const kept = requests.filter((request) => !dropped.has(request));
  state.fencing = { ...state.fencing, requests: kept };
}
