/** The turns of copies: the steps of the leader, and the failures that halt an update. */

import type { Command } from '../../../model/command.ts';
import type { HealthCommand } from '../../../model/health/health-status.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { applied, type Outcome, unchanged } from '../../../model/outcome.ts';
import { presentDisruption } from '../../../model/standing/disruption.ts';
import type { Failure } from '../../../model/status.ts';
import { updateRules } from '../../../model/updates/update-rules.ts';
import {
  awaitsAnswer,
  copyOf,
  goalOf,
  revisionOf,
  type Turn,
  type TurnPhase,
  turnOf,
  type UpdateStep,
  updateOf,
} from '../../../model/updates/update-status.ts';
import { harmText } from '../../../model/updates/update-text.ts';
import { record } from '../event-log.ts';
import { instanceKey } from '../instance-key.ts';
import { forgetOutdatedFailures } from '../outdated-failures.ts';
import { entryOf } from '../section-entry.ts';
import type { State } from '../state.ts';
import { noteMissedRestarts, type Run, revisionOfRun } from './instance-revisions.ts';
import { unprepared } from './preparations.ts';
import {
  putUpdate,
  removeUpdate,
  type StoredUpdate,
  updateFor,
  withRevision,
} from './stored-update.ts';

/** A copy that fails within this time after its turn still halts the update. */
const PROBATION_MS = 60_000;

/** Steps that were decided on an older state change nothing. */
export function updateSteps(state: State, command: Extract<Command, { kind: 'update' }>): Outcome {
  const { resource, follows, steps } = command;
  if (updateFor(state, resource)?.index !== follows) return unchanged;
  const begins = steps.some((step) => step.kind === 'begin' && step.wasWorking);
  if (begins && presentDisruption(state, command.atMs) !== undefined) return unchanged;
  const before = { ...state };
  for (const step of steps) {
    const update = updateFor(state, resource);
    const next = update && afterStep(state, update, step);
    if (next === undefined) removeUpdate(state, resource);
    else putUpdate(state, next);
  }
  forgetOutdatedFailures(state, before);
  return applied;
}

/**
 * An instance that was started under this assignment has failed. Called before the failure is counted. `neverRan`: the new
 * definition has run on no node.
 */
export function noteUpdateFailure(
  state: State,
  failure: Failure,
  assignment?: number,
  neverRan = false,
): void {
  if (failure.action !== 'stop')
    noteHarm(state, { ...failure, assignment }, harmText(failure), neverRan);
}

/** A node reports on the check of its own server. Returns whether an update has waited for that. */
export function noteUpdateCheck(state: State, { node, resource, news }: HealthCommand): boolean {
  if (state.updates === undefined) return false;
  if (news.kind === 'answers') return noteAnswer(state, news.instance, news.assignment);
  const sighting = news.kind === 'sighting' && news.isOwn ? news.sighting : undefined;
  const check = state.health?.find((status) => status.resource === resource);
  if (sighting?.result !== 'failed' || !check?.passed.includes(sighting.vantage)) return false;
  for (const status of state.instances.values()) {
    if (status.node !== node || primitiveOf(status.instance) !== check.server) continue;
    const text = `${check.server} does not answer on ${node}: ${sighting.text}`;
    if ((status.assignment ?? 0) <= sighting.run) noteHarm(state, status, text);
  }
  return false;
}

/** Reports may have waited for a new leader, so the times of all turns begin again. */
export function restartTurnTimes(state: State): void {
  for (const update of state.updates ?? []) {
    const turns = update.turns.map((turn) => ({ ...turn, sinceMs: state.lastMs }));
    if (turns.length > 0) putUpdate(state, { ...update, turns });
  }
}

/** A section has changed. The time in which a copy must stay healthy begins again when a doubt ends. */
export function followDoubts(state: State): void {
  for (const update of state.updates ?? []) {
    const turns = update.turns.map((turn) => {
      const doubt = turn.wasDoubted ? undefined : doubtAbout(state, update, turn.node);
      if ((doubt === undefined) === (turn.doubt === undefined)) return turn;
      const isCleared = doubt === undefined && turn.phase === 'settling';
      return { ...turn, doubt, sinceMs: isCleared ? state.lastMs : turn.sinceMs };
    });
    if (turns.some((turn, at) => turn !== update.turns[at])) putUpdate(state, { ...update, turns });
  }
}

function doubtAbout(state: State, { primitives }: StoredUpdate, node: NodeId): string | undefined {
  return [...state.sections.all].flatMap(
    ({ section, state: own }) => section.doubt?.(own, primitives, node, entryOf(state)) ?? [],
  )[0];
}

function noteAnswer(state: State, instance: InstanceId, assignment: number): boolean {
  const update = updateOf(state, instance);
  const turn = turnOf(update, copyOf(instance));
  if (!update || !turn || !awaitsAnswer(state, instance, assignment)) return false;
  putUpdate(state, withTurn(update, { ...turn, answered: [...turn.answered, assignment] }));
  return true;
}

function noteHarm(state: State, run: Run, text: string, neverRan = false): void {
  const update = updateOf(state, run.instance);
  if (update === undefined || update.halt?.isPaused || run.assignment === undefined) return;
  const copy = copyOf(run.instance);
  const phase = turnOf(update, copy)?.phase;
  const isRecent = update.passed.some(
    (it) => it.copy === copy && state.lastMs < it.atMs + PROBATION_MS,
  );
  const isOnTrial = update.isReleased
    ? neverRan
    : hasRestarted(phase) || (isRecent && update.halt === undefined);
  // A run from before the change fails for another reason.
  if (!isOnTrial || revisionOfRun(state, update, run).due !== undefined) return;
  const before = { ...state };
  putUpdate(state, afterFailure(state, update, { copy, node: run.node }, text, neverRan));
  forgetOutdatedFailures(state, before);
}

/** Undefined: the update is over. */
function afterStep(state: State, update: StoredUpdate, step: UpdateStep): StoredUpdate | undefined {
  const { resource } = update;
  const { lastMs: atMs } = state;
  if (step.kind === 'end') {
    if (!update.isReleased) record(state, atMs, { kind: 'update-ended', resource });
    noteMissedRestarts(state, update);
    return undefined;
  }
  if (step.kind === 'release')
    return { ...withRevision(update, 0, goalOf(update, 0)), isReleased: true };
  const { copy } = step;
  if (step.kind === 'begin') {
    const { kind: _, ...given } = step;
    record(state, atMs, { kind: 'update-turn', resource, node: step.node });
    const phase = step.isSwitched ? 'switching' : 'draining';
    const from = revisionOf(update, copy);
    const doubted = doubtAbout(state, update, step.node) && ({ wasDoubted: true } as const);
    return withTurn(update, { ...given, phase, sinceMs: atMs, from, answered: [], ...doubted });
  }
  const turn = turnOf(update, copy);
  if (turn === undefined) return update;
  const inPhase = (phase: TurnPhase): StoredUpdate =>
    withTurn(update, { ...turn, phase, sinceMs: atMs });
  switch (step.kind) {
    case 'drain':
      return inPhase('draining');
    case 'start':
      return withRevision(inPhase('starting'), copy, goalOf(update, copy));
    case 'settle':
      return inPhase('settling');
    case 'pass': {
      record(state, atMs, { kind: 'update-passed', resource, node: turn.node });
      const passed = [...update.passed.filter((it) => it.copy !== copy), { copy, atMs }];
      return { ...withoutTurn(update, copy), passed };
    }
    case 'drop':
      return dropped(state, update, turn);
    case 'skip':
      return skipped(state, update, turn);
    case 'fail':
      return afterFailure(state, update, turn, step.text);
  }
}

function afterFailure(
  state: State,
  update: StoredUpdate,
  { copy, node }: Pick<Turn, 'copy' | 'node'>,
  text: string,
  neverRan = false,
): StoredUpdate {
  const own = turnOf(update, copy);
  const { resource, former, halt: first } = update;
  // A definition that cannot be taken back is not tried on a second copy.
  const isUndone = !update.isNew || first !== undefined || goesBack(state, resource);
  if (own?.wasWorking === false && isUndone) return skipped(state, update, own);
  const { lastMs: atMs } = state;
  const isBack = first === undefined && update.isNew && (neverRan || goesBack(state, resource));
  record(state, atMs, { kind: 'update-halted', resource, text, isBack });
  const halt = first
    ? { ...first, isPaused: true, laterText: text }
    : { text, atMs, isBack, isPaused: !isBack };
  let next: StoredUpdate = { ...update, halt, passed: [], skipped: [] };
  if (update.isNew && !halt.isBack) return withFailedTurns(state, next, copy, node);
  for (const turn of update.turns) {
    const back = { ...turn, phase: 'starting', sinceMs: atMs, from: former } as const;
    next =
      isBack && hasRestarted(turn.phase)
        ? withRevision(withTurn(next, back), turn.copy, former)
        : dropped(state, next, turn);
  }
  return isBack ? unprepared(state, withRevision(next, copy, former)) : next;
}

/**
 * Copies that keep a definition which has failed also keep their turns. So after another try, or a restart, they must prove
 * themselves before a further copy is taken.
 */
function withFailedTurns(
  state: State,
  update: StoredUpdate,
  copy: number,
  node: NodeId,
): StoredUpdate {
  const kept = {
    phase: 'settling',
    sinceMs: state.lastMs,
    wasWorking: true,
    isSwitched: false,
  } as const;
  const begun = update.turns.filter((turn) => hasRestarted(turn.phase) && turn.copy !== copy);
  const own = turnOf(update, copy) ?? { copy, node, from: update.former, answered: [] };
  return { ...update, turns: [...begun, own].map((turn) => ({ ...turn, ...kept })) };
}

/** A copy keeps a definition without a proof only if it may have changed its data with it. */
function dropped(state: State, update: StoredUpdate, { copy, node, from }: Turn): StoredUpdate {
  const rest = withoutTurn(update, copy);
  if (update.halt?.isBack === true) return rest;
  const isUntouched = (): boolean =>
    update.primitives.every((id) => {
      const status = [`${id}:${copy}`, id]
        .map((instance) => state.instances.get(instanceKey(instance as InstanceId, node)))
        .find((it) => it?.assignment !== undefined);
      return status !== undefined && revisionOfRun(state, update, status).revision === from;
    });
  return goesBack(state, update.resource) || isUntouched() ? withRevision(rest, copy, from) : rest;
}

function skipped(state: State, update: StoredUpdate, turn: Turn): StoredUpdate {
  const others = update.skipped.filter((copy) => copy !== turn.copy);
  return { ...dropped(state, update, turn), skipped: [...others, turn.copy] };
}

function goesBack({ config }: State, resource: ResourceId): boolean {
  return config !== undefined && updateRules(config).get(resource)?.goesBack === true;
}

function hasRestarted(phase: TurnPhase | undefined): boolean {
  return phase === 'starting' || phase === 'settling';
}

function withTurn(update: StoredUpdate, turn: Turn): StoredUpdate {
  return { ...update, turns: [...withoutTurn(update, turn.copy).turns, turn] };
}

function withoutTurn(update: StoredUpdate, copy: number): StoredUpdate {
  return { ...update, turns: update.turns.filter((turn) => turn.copy !== copy) };
}
