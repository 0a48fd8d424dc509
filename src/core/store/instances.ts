import type { Command } from '../../model/command.ts';
import { defaultSettings, type PrimitiveConfig } from '../../model/config.ts';
import { mayFenceFor } from '../../model/fencing/failure-fencing.ts';
import { type InstanceId, isExclusive, primitiveOf } from '../../model/ids.ts';
import { ENDED_WITH_LEASE } from '../../model/lease/hiccup.ts';
import { isInMaintenance, sightingOf } from '../../model/lease/outside.ts';
import {
  MAINTENANCE_LEVEL,
  PATIENCE_LEVEL,
  PAUSE_LEVEL,
  RELEASE_LEVEL,
  UNCLONED_LEVEL,
} from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { cloneShapeOf } from '../../model/resources/clone-shape.ts';
import { isLasting } from '../../model/resources/on-fail.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { isConfigured } from '../../model/runs/configured-instance.ts';
import { mayRunOnce } from '../../model/runs/rivals.ts';
import { isOutside } from '../../model/runs/run-record.ts';
import {
  type Failure,
  type InstanceStatus,
  isAlive,
  type Order,
  type OrderAction,
} from '../../model/status.ts';
import { noteDuration } from './costs.ts';
import { definitionOn } from './definition-on.ts';
import { record, recordEarlier } from './event-log.ts';
import { uncheckedCopy } from './fitness.ts';
import { noteReprieve } from './health.ts';
import { noteDataCopy } from './host-data.ts';
import { fromInstanceKey, instanceKey, keyOf } from './instance-key.ts';
import { noteDataAnswer, noteStart } from './local-data.ts';
import { takeChangedRole } from './maintenance/changed-roles.ts';
import { probeBeforeRestoring } from './maintenance/former-probes.ts';
import { noteRestored } from './maintenance/former-restoration.ts';
import { noteKilled, noteSuccessor } from './maintenance/lease-kills.ts';
import { noteArrival, noteUnfinished } from './migrations.ts';
import { listenersTo } from './notices.ts';
import { whyNotOrdered } from './order-guard.ts';
import {
  failureOf,
  hasProbeFailed,
  isWithdrawn,
  neverBegan,
  type StampedAnswer,
  statusAfter,
  succeeded,
} from './order-result.ts';
import { isOutdated } from './outdated-failures.ts';
import { withOvertaking } from './overtaken-starts.ts';
import {
  hasFormerDefinition,
  keepsRuns,
  noteOrder,
  noteReloaded,
  noteStatus,
  noteUnprobed,
} from './runs/run-notes.ts';
import { followPresence } from './runs/run-proofs.ts';
import { endLocks } from './shutdown-locks.ts';
import { setSighting } from './sightings.ts';
import { isGivenUpElsewhere } from './silent.ts';
import type { State } from './state.ts';
import { keepUnconfirmed, skipsProbes } from './unconfirmed.ts';
import { noteNewStart, noteStartAnswer } from './updates/new-starts.ts';
import { noteUpdateFailure } from './updates/update-turns.ts';
import { noteWithdrawal } from './withdrawals.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;

/**
 * Hands out orders. An order that would give an instance a second owner is also refused here (P1).
 * @param agoMs for the history: their node has begun them this long before the entry
 */
export function order(state: State, command: Of<'order'>, agoMs?: number): Outcome {
  let changed = false;
  /** The number that each order of the list got. */
  const ids: (number | undefined)[] = [];
  for (const { after: places, ...wanted } of command.orders) {
    const before = places?.map((place) => ids[place]);
    const why = before?.includes(undefined)
      ? `${wanted.action} ${wanted.instance} on ${wanted.node}: what comes before it was refused`
      : whyNotOrdered(state, wanted);
    if (why !== undefined) {
      ids.push(undefined);
      record(state, command.atMs, { kind: 'refused', text: why });
      continue;
    }
    const id = state.nextOrder;
    ids.push(id);
    state.nextOrder += 1;
    const after = before?.filter((item) => item !== undefined);
    const untold = listenersTo(state, wanted, 'pre');
    const given: Order = {
      ...wanted,
      ...(after === undefined ? {} : { after }),
      ...(untold === undefined ? {} : { untold }),
      ...noteStart(state, wanted, id),
      ...(wanted.action === 'start' &&
        isGivenUpElsewhere(state, wanted.instance) && { takeover: true }),
      id,
      decision: command.decision,
      atMs: command.atMs,
    };
    state.orders.set(id, given);
    if (bringsDefinition(state, wanted)) keepDefinition(state, wanted);
    noteOrder(state, given);
    noteNewStart(state, given);
    noteSuccessor(state, given);
    const times = { atMs: command.atMs, agoMs };
    recordEarlier(state, times, {
      kind: 'ordered',
      decision: command.decision,
      order: id,
      action: wanted.action,
      instance: wanted.instance,
      node: wanted.node,
      reason: wanted.reason,
    });
    changed = true;
  }
  return changed ? applied : unchanged;
}

/** The answer to an order. A duplicate, or an answer of an older incarnation, changes nothing. */
export function result(state: State, command: Of<'result'>): Outcome {
  const answered = state.orders.get(command.order);
  if (answered === undefined || answered.node !== command.node) return unchanged;
  if (answered.incarnation !== command.incarnation || answered.answer !== undefined) {
    return unchanged;
  }
  const { kind: _, ...answer } = command;
  const untold = succeeded(command) ? listenersTo(state, answered, 'post') : undefined;
  if (answered.untold !== undefined && untold !== undefined && untold.length > 0) {
    state.orders.set(answered.id, { ...answered, untold, answer });
    return applied;
  }
  return settleAnswer(state, answered, answer);
}

/** Applies the effect of an answer. */
export function settleAnswer(state: State, answered: Order, command: StampedAnswer): Outcome {
  state.orders.delete(answered.id);
  noteDataAnswer(state, answered, command);
  noteDataCopy(state, answered, command);
  const neverRan = noteStartAnswer(state, answered, command);
  const before = state.instances.get(instanceKey(answered.instance, answered.node));
  const definition = state.runs.definitions.get(instanceKey(answered.instance, answered.node));
  if (isOutdatedProbe(state, answered, command)) return forgetFormer(state, answered, command);
  if (isFoundOutside(state, answered, before, command)) {
    const sighting = sightingOf(answered.instance, command);
    setSighting(state, answered.node, sighting, { order: answered.id, atMs: command.atMs });
    return applied;
  }
  const next = statusAfter(answered, before, command);
  if (isWithdrawn(command)) {
    noteWithdrawal(state, answered, before);
    if (answered.action === 'stop' && state.level >= PATIENCE_LEVEL)
      noteReprieve(state, before, command.atMs);
    else if (next !== undefined && answered.action !== 'promote') setInstance(state, next);
    noteRestored(state, answered, true); // Otherwise it would be ordered again and again in maintenance.
    voidAfter(state, answered, failureOf(answered, command));
    return applied;
  }
  if (next === undefined) {
    state.instances.delete(keyOf(answered));
    noteUnprobed(state, answered);
    return applied;
  }
  const checked =
    answered.action === 'start' ? withOvertaking(state, uncheckedCopy(state, next)) : next;
  const isNew = checked.failed !== undefined && checked.failed !== before?.failed;
  const probe = hasProbeFailed(state, answered, command) ? ({ check: 'probe' } as const) : {};
  const after = isNew
    ? { ...checked, failed: marked(state, { ...checked.failed, ...probe }, command) }
    : checked;
  setInstance(state, after, answered.id);
  if (answered.action === 'reload' && succeeded(command)) noteReloaded(state, answered);
  if (answered.action === 'migrate-to') noteTarget(state, answered, command, after);
  const hasFailed = after.failed !== undefined || after.blocked !== undefined;
  // A stop follows the demotion, whatever its result.
  if (answered.action !== 'demote' || state.level < MAINTENANCE_LEVEL)
    noteRestored(state, answered, hasFailed || command.status === 'not-installed');
  const failure =
    after.role === 'stopped' && answered.action !== 'probe' && neverBegan(command)
      ? failureOf(answered, command)
      : (after.failed ?? after.blocked);
  if (failure !== undefined && failure !== before?.failed) {
    recordFailure(state, failure, command);
    if (answered.action !== 'probe' && command.status !== 'refused')
      noteUpdateFailure(state, failure, after.assignment ?? answered.id, neverRan);
    // An instance that was found running needs a repair; it is not a failure that counts.
    if (answered.action !== 'probe' || failure.check === 'probe')
      addFailure(state, failure, definition);
    voidAfter(state, answered, failure);
  } else {
    noteDuration(state, answered, before, command);
    if (isBeginning(answered.action)) {
      dropFormerOwners(state, answered);
      endLocks(state, ({ instance }) => instance === answered.instance);
    }
    if (command.forced !== undefined) {
      const { instance, node } = answered;
      record(state, command.atMs, { kind: 'forced', instance, node, text: command.forced });
    }
    // The history would take "started" for the end of the downtime.
    if (answered.action === 'probe' && after.degraded?.isStoppedByHand) return applied;
    recordEarlier(state, command, {
      kind: 'done',
      order: answered.id,
      action: answered.action,
      instance: answered.instance,
      node: answered.node,
      outcome: after.role,
      durationMs: command.durationMs,
    });
  }
  return applied;
}

/**
 * Whether a probe with a former definition has found nothing that the cluster must stop. Only a run on record counts as running
 * after an error.
 */
function isOutdatedProbe(state: State, order: Order, answer: StampedAnswer): boolean {
  if (order.action !== 'probe' || answer.status === 'cancelled' || !keepsRuns(state)) return false;
  if (!hasFormerDefinition(state, order)) return false;
  const { role, failedWith } = sightingOf(order.instance, answer);
  if (role === 'stopped') return true;
  if (state.runs.get(keyOf(order)) !== undefined) return false;
  return (
    failedWith !== undefined || (answer.outside !== undefined && !state.runs.last(keyOf(order)))
  );
}

/** The former definition does not run. The instance loses its status, so that it is probed with the present one. */
function forgetFormer(state: State, order: Order, answer: StampedAnswer): Outcome {
  const { id, action, instance, node } = order;
  state.runs.delete(keyOf(order));
  state.probedOnly.delete(keyOf(order));
  state.instances.delete(keyOf(order));
  const probe = { order: id, action, instance, node, durationMs: answer.durationMs };
  recordEarlier(state, answer, { kind: 'done', ...probe, outcome: 'stopped' });
  return applied;
}

/** Whether a probe is about what the cluster does not own, and may take over. */
function isFoundOutside(
  { disarmed, level, runs }: State,
  { action, instance, node }: Order,
  before: InstanceStatus | undefined,
  { status, outside, isOwn }: StampedAnswer,
): boolean {
  if (action !== 'probe' || status === 'cancelled' || before?.assignment !== undefined)
    return false;
  if (level >= RELEASE_LEVEL && !isOwn && isOutside(runs.get(instanceKey(instance, node))))
    return true;
  return disarmed === undefined ? outside !== undefined && !isOwn : outside !== undefined || !isOwn;
}

/**
 * Orders that should have followed a failed one are void. The node has not begun them. But an agent that ended in the
 * meantime may have, before it could report that the first one had succeeded: a start that is void is to be stopped.
 */
function voidAfter(state: State, failed: Order, failure: Failure): void {
  for (const order of [...state.orders.values()]) {
    if (order.after?.includes(failed.id) !== true || !state.orders.delete(order.id)) continue;
    const { id, instance, node, action } = order;
    const before = `${failed.action} ${failed.instance}`;
    const text = `${action} ${instance} on ${node}: ${before}, which comes before it, has failed`;
    record(state, failure.atMs, { kind: 'refused', text });
    if (action === 'start') {
      const { atMs } = failure;
      const reason = `was not begun, for ${before} had failed`;
      const doubt: Failure = { instance, node, action, exitCode: failure.exitCode, reason, atMs };
      const status = { instance, node, role: 'started', assignment: id, failed: doubt } as const;
      setInstance(state, { ...status, blocked: undefined, sinceMs: atMs });
    }
    voidAfter(state, order, failure);
  }
}

/** A monitor failed, or an instance died. Reports about an older assignment are late. */
export function failure(state: State, command: Of<'failure'>): Outcome {
  const member = state.members.get(command.node);
  const status = state.instances.get(instanceKey(command.instance, command.node));
  if (member?.incarnation !== command.incarnation || status === undefined) return unchanged;
  if (status.assignment !== command.assignment || status.failed !== undefined) return unchanged;
  if (takeChangedRole(state, status, command)) return applied;
  const { instance, node, action, exitCode, reason, atMs, check } = command;
  const what = { instance, node, action, exitCode, reason, atMs, ...(check && { check }) };
  const found = marked(state, what, command);
  if (command.byLease === true) noteKilled(state, status);
  amend(state, { ...status, failed: found });
  if (command.byLease === true) probeBeforeRestoring(state, node, instance);
  recordFailure(state, found, command);
  if (command.byLease !== true) noteUpdateFailure(state, found, status.assignment);
  // The cluster's own kill does not count against the service.
  if (reason === ENDED_WITH_LEASE && state.level >= PAUSE_LEVEL) return applied;
  // In maintenance the end of a service is most likely a person's work.
  const isMaintained = state.config !== undefined && isInMaintenance(state.config, instance, node);
  if (isMaintained && state.level >= RELEASE_LEVEL && !isAlive({ ...status, failed: found }))
    return applied;
  addFailure(state, found, state.runs.definitions.get(instanceKey(instance, node)));
  return applied;
}

/**
 * A node has found an instance that it should not run: it is probed there. The result contains its role, and it is
 * handled like an instance that ran before its node joined.
 */
export function found(state: State, { instance, node, incarnation }: Of<'found'>): Outcome {
  const key = instanceKey(instance, node);
  const status = state.instances.get(key);
  if (state.members.get(node)?.incarnation !== incarnation || status === undefined)
    return unchanged;
  const isKnownAbsent = status.role === 'stopped' && status.assignment === undefined;
  // A live migration may already have started it there.
  const isBusy = [...state.orders.values()].some(
    (item) => item.instance === instance && (item.node === node || item.peer === node),
  );
  if (!isKnownAbsent || isBusy || status.lookAgain) return unchanged;
  state.instances.set(key, { ...status, lookAgain: true });
  return applied;
}

/** A started instance has done its work. Its next start or stop forgets that. */
export function finished(state: State, command: Of<'finished'>): Outcome {
  const { instance, node, incarnation, assignment, atMs } = command;
  const status = state.instances.get(instanceKey(instance, node));
  const isMember = state.members.get(node)?.incarnation === incarnation;
  if (!isMember || status?.assignment !== assignment || status.finishedMs !== undefined) {
    return unchanged;
  }
  amend(state, { ...status, finishedMs: atMs });
  return applied;
}

/** Number of recent events that are searched for a report: it is repeated until it is in the history. */
const REPORTS_LOOKED_AT = 100;

/** Adds a line to the history, once. */
export function restored(state: State, command: Of<'mended'>): Outcome {
  const { node, instance, report, text } = command;
  const isKnown = state.events
    .slice(-REPORTS_LOOKED_AT)
    .some(({ what }) => what.kind === 'mended' && what.node === node && what.report === report);
  if (isKnown) return unchanged;
  record(state, command.atMs, { kind: 'mended', instance, node, report, text });
  return applied;
}

/** The target node may run it from now on, also after a failure. */
function noteTarget(
  state: State,
  order: Order,
  { atMs }: StampedAnswer,
  { failed, migratedTo }: InstanceStatus,
): void {
  if (order.peer === undefined) return;
  if (failed !== undefined) {
    state.instances.delete(instanceKey(order.instance, order.peer));
    noteUnfinished(state, order, atMs);
  } else if (migratedTo === order.peer) noteArrival(state, order, atMs);
}

function isBeginning(action: OrderAction): boolean {
  return action === 'start' || action === 'migrate-from';
}

/**
 * A probe also brings a definition: what it finds must be stopped even if it is
 * removed from the configuration in the meantime.
 */
function bringsDefinition(
  state: State,
  { action, instance, node }: Pick<Order, 'action' | 'instance' | 'node'>,
): boolean {
  if (action === 'probe') return !state.runs.definitions.has(instanceKey(instance, node));
  return isBeginning(action) || action === 'reload';
}

/**
 * An instance is stopped with the definition with which it was started, even
 * if the configuration changes in the meantime.
 */
function keepDefinition(
  state: State,
  { action, instance, node }: Pick<Order, 'action' | 'instance' | 'node'>,
): void {
  const primitive = definitionOn(state, instance, node);
  if (primitive === undefined) return;
  const key = instanceKey(instance, node);
  state.runs.define(key, primitive);
  if (action === 'probe') state.probedOnly.add(key);
  else state.probedOnly.delete(key);
}

/** A report about a run does not begin or end it: the report may be older than the proof that its node is down. */
function amend({ instances }: State, status: InstanceStatus): void {
  instances.set(keyOf(status), status);
}

function setInstance(state: State, status: InstanceStatus, order?: number): void {
  const key = instanceKey(status.instance, status.node);
  state.instances.set(key, status);
  state.probedOnly.delete(key);
  noteStatus(state, status, order);
  if (isLeftover(state, status)) state.instances.delete(key);
}

/**
 * Copies outlive the membership of their node. A copy that was not probed since its node joined again, and is removed
 * from the configuration now, would run forever. Without a record it counts as running until it is stopped.
 */
export function recallCopies(state: State, atMs: number): void {
  const asked = new Set(
    [...state.orders.values()].map((order) => instanceKey(order.instance, order.node)),
  );
  for (const [key, { id }] of state.runs.definitions) {
    const isKnown = state.instances.has(key) || asked.has(key) || state.runs.last(key);
    if (isKnown) continue;
    const { instance, node } = fromInstanceKey(key);
    if (isExclusive(instance)) {
      if (primitiveById(state.config, id) === undefined) state.runs.dropUnused(key);
      continue;
    }
    if (isCopyConfigured(state, instance)) continue;
    const reason = 'may have gone on while its node was away';
    const failed: Failure = { instance, node, action: 'monitor', exitCode: 1, reason, atMs };
    const owned = { role: 'started', assignment: undefined, blocked: undefined } as const;
    setInstance(state, { instance, node, ...owned, failed, sinceMs: atMs });
    followPresence(state, node);
  }
}

/** Whether the configuration still has copies like this one, so that it is found by a probe. */
export function isCopyConfigured({ config, level }: State, instance: InstanceId): boolean {
  const id = primitiveOf(instance);
  if (config === undefined || primitiveById(config, id) === undefined) return false;
  return level < UNCLONED_LEVEL || cloneShapeOf(config, id) !== undefined;
}

export function unprobedCopies(state: State): readonly Pick<Order, 'instance' | 'node'>[] {
  const unknown = [...state.runs.definitions.keys()].filter((key) => !state.instances.has(key));
  if (unknown.length === 0) return [];
  const starts = [...state.orders.values()].filter(({ action }) => action !== 'probe');
  const starting = new Set(starts.map((order) => instanceKey(order.instance, order.node)));
  return unknown
    .filter((key) => !starting.has(key) && !state.probedOnly.has(key))
    .map(fromInstanceKey)
    .filter(({ instance }) => !isExclusive(instance));
}

/** Forgets instances that do not run and are not configured. */
export function forgetLeftovers(state: State): void {
  for (const [key, status] of state.instances) {
    if (isLeftover(state, status)) state.instances.delete(key);
  }
}

function isLeftover(state: State, status: InstanceStatus): boolean {
  const isDown = status.role === 'stopped' && status.assignment === undefined;
  if (keepsRuns(state)) return isDown && !isConfigured(state.config, status.instance);
  return isDown && primitiveById(state.config, primitiveOf(status.instance)) === undefined;
}

/** Once it runs elsewhere, its status on the node that lost it is dropped. */
function dropFormerOwners(state: State, started: Order): void {
  if (!mayRunOnce(state.config, started.instance)) return;
  for (const { node, presence } of state.members.values()) {
    if (node === started.node || presence === 'joined' || presence === 'lost') continue;
    const key = instanceKey(started.instance, node);
    const status = state.instances.get(key);
    state.instances.delete(key);
    if (status !== undefined) keepUnconfirmed(state, status);
    if (!skipsProbes(state)) state.runs.dropUnused(key);
  }
}

/** A node that cannot be fenced now is not fenced later for this failure: the instance restarts. */
function marked({ config }: State, found: Failure, { fences }: Pick<Failure, 'fences'>): Failure {
  return fences && config !== undefined && mayFenceFor(config, found)
    ? { ...found, fences }
    : found;
}

/** `definition`: the one with which the instance was started; the configuration may have changed since. */
function addFailure(state: State, found: Failure, definition: PrimitiveConfig | undefined): void {
  if (isOutdated(state, found, definition)) return;
  const window = (item: Failure): number =>
    state.config === undefined
      ? defaultSettings.failureWindowMs
      : settingsOf(state.config, primitiveOf(item.instance)).failureWindowMs;
  const lasts = (item: Failure): boolean =>
    state.config !== undefined && isLasting(state.config, item);
  state.failures = [
    ...state.failures.filter((item) => item.atMs > found.atMs - window(item) || lasts(item)),
    found,
  ];
}

function recordFailure(
  state: State,
  found: Failure,
  times: Pick<Of<'failure'>, 'atMs' | 'agoMs' | 'uncheckedMs'>,
): void {
  const { uncheckedMs } = times;
  recordEarlier(state, times, {
    kind: 'failed',
    instance: found.instance,
    node: found.node,
    action: found.action,
    exitCode: found.exitCode,
    text: found.reason,
    ...(uncheckedMs === undefined ? {} : { uncheckedMs }),
  });
}
