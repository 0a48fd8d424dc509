import type { Command } from '../../model/command.ts';
import { defaultOptions } from '../../model/config.ts';
import { mayOverlap } from '../../model/fencing/takeover-needs.ts';
import { isExclusive, type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { isKept } from '../../model/lease/lease-lost.ts';
import { outlasting } from '../../model/lease/outlasting.ts';
import { isHandsOff } from '../../model/lease/released.ts';
import {
  EQUALS_LEVEL,
  EVICTED_SILENCE_LEVEL,
  HISTORY_LEVEL,
  MAINTENANCE_LEVEL,
  NODES_MAX_LEVEL,
  OUTLASTING_LEVEL,
  PATIENCE_LEVEL,
} from '../../model/levels.ts';
import { isConnectionAttribute } from '../../model/network/connections.ts';
import { numberLinks } from '../../model/network/member-links.ts';
import { LOSSES_KEPT } from '../../model/nodes/unsteady.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { nodesMax } from '../../model/quorum/cluster-size.ts';
import { onFailOf } from '../../model/resources/on-fail.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { allPrimitives, primitiveById } from '../../model/resources/resources.ts';
import { delaysFailbacks } from '../../model/resources/return-after.ts';
import { isOutside } from '../../model/runs/run-record.ts';
import type { Failure, InstanceStatus, MemberStatus, Order } from '../../model/status.ts';
import { storedTexts } from '../../model/stored-texts.ts';
import { afterJoin, tokens, tokenTrouble } from '../../sections/tokens/tokens.ts';
import { confirmUnarmed, isUnarmed, noteArrival, noteMemberEnds } from './disarming.ts';
import { record } from './event-log.ts';
import { noteRemovalInFeatures } from './feature-store.ts';
import { endFencing, fencedAlone, fenceLost } from './fencing.ts';
import { joinedWhileHalted } from './halt.ts';
import { forgetChecksOn } from './health.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import { isCopyConfigured } from './instances.ts';
import { noteNodeRemoved } from './local-data.ts';
import { probeBeforeRestoring } from './maintenance/former-probes.ts';
import { noteKilled } from './maintenance/lease-kills.ts';
import { holdStorageOf, leftRunningOn } from './maintenance/releases.ts';
import { noteUnfinished } from './migrations.ts';
import { dropListener } from './notified.ts';
import { whyStillPresent } from './objections.ts';
import { markResumable, resumedOn } from './resumable.ts';
import { keepsRuns, noteStatus } from './runs/run-notes.ts';
import { followPresence, forgetRuns, noteJoin, noteOff, outlastingOn } from './runs/run-proofs.ts';
import { sharedWitness } from './shared-witness.ts';
import { endLocks, lockWhatRuns } from './shutdown-locks.ts';
import type { State } from './state.ts';
import { keepUnconfirmed, skipsProbes } from './unconfirmed.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;

const REMOVED_KEPT = 32;

/** A node becomes known; it joins by itself once it is connected. Counts as a use of the token. */
export function addNode(state: State, command: Of<'add-node'>): Outcome {
  const { tokenId } = command;
  const known = state.sections.of(tokens);
  const token = tokenId === undefined ? undefined : known.get(tokenId);
  const trouble = tokenId === undefined ? undefined : tokenTrouble(token, command.atMs);
  if (trouble !== undefined) {
    if (tokenId !== undefined && token !== undefined && token.isRefused !== true) {
      known.set(tokenId, { ...token, isRefused: true });
      record(state, command.atMs, { kind: 'join-refused', node: command.node, text: trouble });
    }
    return refused('bad-token', trouble);
  }
  if (state.members.has(command.node)) {
    return refused('exists', `node ${command.node} is a member already; remove it first`);
  }
  if (state.members.size >= nodesMax(state.level) && state.level >= NODES_MAX_LEVEL) {
    const limit = `a cluster can have at most ${nodesMax(state.level)} nodes`;
    return refused('conflict', `${limit}; run "holdfast node remove" for another one first`);
  }
  if (tokenId !== undefined && token !== undefined) {
    known.set(tokenId, afterJoin(token, command.node));
  }
  state.members.set(command.node, {
    node: command.node,
    number: state.nextNumber,
    addresses: numberLinks(
      command.addresses,
      [...state.members.values()].map(({ addresses }) => addresses),
    ),
    fingerprint: command.fingerprint,
    incarnation: 0,
    presence: 'absent',
    selfStopMs: defaultOptions.selfStopMs,
    sinceMs: command.atMs,
    version: '',
  });
  state.nextNumber += 1;
  if (command.isSharedWitness === true) sharedWitness(state, command);
  noteArrival(state, command.node);
  record(state, command.atMs, { kind: 'node-added', node: command.node });
  return applied;
}

/** Only a node that cannot run anything any more is removed. */
export function removeNode(state: State, command: Of<'remove-node'>): Outcome {
  const member = state.members.get(command.node);
  if (member === undefined) return refused('not-found', `there is no node ${command.node}`);
  const present = whyStillPresent(member);
  if (present !== undefined) return refused('unsafe', present);
  forgetNode(state, command.node);
  forgetRuns(state, command.node);
  endFencing(state, command.node, 'it was removed from the cluster', command.atMs);
  state.members.delete(command.node);
  if (state.level >= EQUALS_LEVEL) {
    const { node, fingerprint } = member;
    state.removed = [...(state.removed ?? []), { node, fingerprint }].slice(-REMOVED_KEPT);
  }
  if (keepsRuns(state)) forgetFindings(state, command.node);
  forgetChecksOn(state, command.node);
  noteNodeRemoved(state, command.node);
  noteRemovalInFeatures(state, command.node);
  state.sections.removed(command.node, state.level);
  if (command.newDatagramSecret !== undefined) {
    const newest = state.secrets.datagramKeys[0];
    const generation = (newest?.generation ?? 0) + 1;
    const fresh = { generation, secretBase64: command.newDatagramSecret };
    // The former key still decrypts packets in flight, until the next rotation.
    state.secrets = { datagramKeys: newest === undefined ? [fresh] : [fresh, newest] };
  }
  record(state, command.atMs, { kind: 'node-removed', node: command.node });
  return applied;
}

/** A new node with the same name must not inherit these. A failure that keeps its resource stopped stays until a cleanup. */
function forgetFindings(state: State, node: NodeId): void {
  const { config, failures, fencing } = state;
  const isElsewhere = (item: { readonly node: NodeId }): boolean => item.node !== node;
  const stops = (failure: Failure): boolean => !!config && onFailOf(config, failure) === 'stop';
  state.failures = failures.filter((failure) => isElsewhere(failure) || stops(failure));
  state.locks = state.locks.filter(isElsewhere);
  state.interrupted = state.interrupted.filter(isElsewhere);
  state.fencing = { ...fencing, checks: fencing.checks.filter(({ runner }) => runner !== node) };
}

/**
 * R12: gives the node its next incarnation, and ends the previous one together with its orders, and with the statuses
 * that do not continue (H7).
 */
export function join(state: State, command: Of<'join'>): Outcome {
  const known = state.members.get(command.node);
  if (known === undefined) return refused('not-found', `there is no node ${command.node}`);
  const { outlasting: _, evicted: _e, watchdogResetMs: _w, isSilent: _s, ...lasting } = known;
  const { gate, keptGate: _k, isUnseen: _u, leavesRunning: _l, ...member } = lasting;
  const { alone } = command;
  if (member.incarnation !== command.previous) {
    return refused('stale', `node ${command.node} asked to follow an older incarnation`);
  }
  if (member.presence === 'joined') noteMemberEnds(state, command.node, command.atMs);
  takeStartsForDone(state, command.node);
  const isPutDown = command.putDown === member.incarnation;
  const resumed = isPutDown && command.isPaused ? resumedOn(state, known) : [];
  for (const status of resumed) state.instances.delete(keyOf(status));
  if (isPutDown || (command.isAfterCrash && state.level >= MAINTENANCE_LEVEL))
    for (const status of [...state.instances.values()])
      if (status.node === command.node && status.failed === undefined) noteKilled(state, status);
  noteJoin(state, known, command.isAfterBoot === true);
  forgetNode(state, command.node, (status) => isUnconfiguredCopy(state, status));
  probeBeforeRestoring(state, command.node);
  doubtPeer(state, command.node);
  dropListener(state, command.node, command.atMs);
  endFencing(state, command.node, storedTexts.joinedAgain, command.atMs);
  state.members.set(command.node, {
    ...member,
    attributes: {},
    addresses: command.addresses,
    incarnation: state.index,
    ...(resumed.length > 0 && { gate: gate ?? member.incarnation }),
    presence: 'joined',
    selfStopMs: command.selfStopMs,
    watchdogMs: command.watchdogMs,
    ...(command.watchdogResetMs === undefined ? {} : { watchdogResetMs: command.watchdogResetMs }),
    mayKeep: state.config?.options.onLeaseLost === 'keep' || undefined,
    keeps: keptResources(state),
    ...(alone && {
      keptGate: alone.gate,
      keeps: [...new Set([...(keptResources(state) ?? []), ...alone.keeps])],
    }),
    proof: undefined,
    diskTrouble: undefined,
    sinceMs: command.atMs,
    version: command.version,
    level: command.level,
  });
  for (const status of resumed) {
    state.instances.set(keyOf(status), status);
    noteStatus(state, status);
  }
  const isUnnoticed =
    state.level >= HISTORY_LEVEL && member.presence === 'joined' && command.putDown === undefined;
  record(state, command.atMs, {
    kind: 'node-joined',
    node: command.node,
    incarnation: state.index,
    ...(isUnnoticed ? { unnoticed: member.incarnation } : {}),
    ...(resumed.length > 0 && { resumed: resumed.map(({ instance }) => instance).sort() }),
  });
  noteArrival(state, command.node);
  joinedWhileHalted(state, command.node, command.atMs);
  return applied;
}

/**
 * Of two nodes, the other one may have continued alone while this one was away. What may overlap is probed there again, so
 * that it stays where it runs.
 */
function doubtPeer(state: State, node: NodeId): void {
  const kept = keptResources(state);
  if (state.members.size !== 2 || kept === undefined) return;
  for (const [key, status] of state.instances) {
    const isKnownStopped = status.role === 'stopped' && status.assignment === undefined;
    if (status.node === node || !isKnownStopped || status.blocked !== undefined) continue;
    if (kept.includes(primitiveOf(status.instance))) state.instances.delete(key);
  }
}

/** R7: not for a lost node, whose stop may have begun with the longer time. */
export function shortenSelfStop(state: State, command: Of<'self-stop'>): Outcome {
  const member = current(state, command);
  if (member?.presence !== 'joined') return refused('stale', `${command.node} is no member now`);
  if (!(command.selfStopMs < member.selfStopMs)) return unchanged;
  state.members.set(member.node, { ...member, selfStopMs: command.selfStopMs });
  return applied;
}

/** Attributes of a member end with its incarnation. */
export function attribute(state: State, command: Of<'attribute'>): Outcome {
  const member = current(state, command);
  if (member?.presence !== 'joined') return refused('stale', `${command.node} is no member now`);
  const { name, value } = command;
  if (member.attributes?.[name] === value) return unchanged;
  const { [name]: _, ...others } = member.attributes ?? {};
  const attributes = value === undefined ? others : { ...others, [name]: value };
  const isTimed =
    (state.level >= PATIENCE_LEVEL && isConnectionAttribute(name)) ||
    (state.config !== undefined && delaysFailbacks(state.config));
  const changes = isTimed && { changes: { ...member.changes, [name]: { atMs: command.atMs } } };
  state.members.set(member.node, { ...member, attributes, ...changes });
  return applied;
}

/**
 * A node that may keep its resources without a lease may not learn that
 * this was revoked, so the permission is recorded.
 */
export function noteKeepers(state: State): void {
  const mayKeep = state.config?.options.onLeaseLost === 'keep';
  const kept = keptResources(state);
  if (!mayKeep && kept === undefined) return;
  for (const [node, member] of state.members) {
    if (member.presence !== 'joined') continue;
    const keeps = [...new Set([...(member.keeps ?? []), ...(kept ?? [])])];
    state.members.set(node, {
      ...member,
      ...(mayKeep ? { mayKeep } : {}),
      ...(keeps.length > 0 ? { keeps } : {}),
    });
  }
}

/**
 * The resources that continue without a lease; undefined: none. One of two nodes may continue alone with resources that
 * may overlap.
 */
function keptResources({ config, level, members }: State): readonly ResourceId[] | undefined {
  if (config === undefined) return undefined;
  const isPair = members.size === 2 && config.options.twoNode !== true;
  const kept = allPrimitives(config).filter(
    ({ id }) => isKept(config, id) || (isPair && mayOverlap(settingsOf(config, id), level)),
  );
  return kept.length === 0 ? undefined : kept.map(({ id }) => id);
}

export function leaving(state: State, command: Of<'leaving'>): Outcome {
  const member = current(state, command);
  if (member?.presence !== 'joined') return refused('stale', `${command.node} is no member now`);
  if (state.leaving.has(command.node) === command.on) return unchanged;
  endLocks(state, ({ node }) => node === command.node);
  if (command.on) {
    state.leaving.add(command.node);
    lockWhatRuns(state, command.node, command.atMs);
    if (command.keepsReleased && state.released !== undefined)
      state.members.set(member.node, {
        ...member,
        leavesRunning: leftRunningOn(state, member.node),
      });
  } else {
    state.leaving.delete(command.node);
  }
  record(state, command.atMs, {
    kind: command.on ? 'node-leaving' : 'node-stays',
    node: command.node,
    incarnation: member.incarnation,
    ...unarmedMark(state, command.node),
  });
  return applied;
}

/** The node itself reports that everything in its incarnation has stopped. */
export function leave(state: State, command: Of<'leave'>): Outcome {
  const member = current(state, command);
  if (member?.presence !== 'joined') return refused('stale', `${command.node} is no member now`);
  noteMemberEnds(state, command.node, command.atMs);
  forgetNode(state, command.node);
  endFencing(state, command.node, storedTexts.hasLeft, command.atMs);
  setPresence(state, member.leavesRunning ? unseen(state, member) : member, 'left', command.atMs);
  followPresence(state, command.node);
  dropListener(state, command.node, command.atMs);
  record(state, command.atMs, {
    kind: 'node-left',
    node: command.node,
    incarnation: member.incarnation,
    ...unarmedMark(state, command.node),
  });
  return applied;
}

function unarmedMark(state: State, node: NodeId): { readonly isUnarmed?: true } {
  const isReleased =
    state.released !== undefined &&
    state.runs.list.some((run) => run.node === node && isOutside(run));
  return isUnarmed(state, node) || isReleased ? { isUnarmed: true } : {};
}

function unseen({ released }: State, member: MemberStatus): MemberStatus {
  return released === undefined ? member : { ...member, isUnseen: true };
}

/** R20: the member keeps its resources until it is lost. It is marked too, so that it gets none right after its next join. */
export function evict(state: State, command: Of<'evict'>): Outcome {
  const member = current(state, command);
  if (member?.presence !== 'joined') return refused('stale', `${command.node} is no member now`);
  if (member.evicted !== undefined) return unchanged;
  const { eviction: evicted, atMs } = command;
  const { behind = { cause: evicted.cause, sinceMs: atMs } } = member;
  state.members.set(member.node, { ...member, behind, evicted });
  return applied;
}

/** R6: from here on the incarnation is no member. Its resources still belong to it until it is down. */
export function lost(state: State, command: Of<'lost'>): Outcome {
  const member = current(state, command);
  if (member?.presence !== 'joined') return refused('stale', `${command.node} is no member now`);
  state.leaving.delete(command.node);
  endLocks(state, ({ node }) => node === command.node);
  const lossesMs = [...(member.lossesMs ?? []), command.atMs].slice(-LOSSES_KEPT);
  // Losses during work on the network must not move the resources away afterwards.
  const counted = isHandsOff(state) ? member : { ...member, lossesMs };
  noteMemberEnds(state, command.node, command.atMs);
  setPresence(state, unseen(state, counted), 'lost', command.atMs);
  holdStorageOf(state, command.node);
  markResumable(state, member);
  dropListener(state, command.node, command.atMs);
  record(state, command.atMs, {
    kind: 'node-lost',
    node: command.node,
    incarnation: member.incarnation,
    ...((member.evicted === undefined || state.level >= EVICTED_SILENCE_LEVEL) &&
      silenceOf(command)),
    ...(member.evicted && { evicted: member.evicted }),
  });
  fenceLost(state, command.node, member.incarnation, command.atMs);
  return applied;
}

function silenceOf({ silentMs }: Of<'lost' | 'alone'>): Pick<Of<'lost'>, 'silentMs'> {
  return silentMs === undefined ? {} : { silentMs };
}

/** T5: the peer has no power, so it is down now, whatever its state was. */
export function alone(state: State, command: Of<'alone'>): Outcome {
  const { node, peer, incarnation, proof, by, atMs } = command;
  record(state, atMs, { kind: 'went-alone', node, peer, proof, by });
  const member = current(state, { node: peer, incarnation });
  if (member === undefined || incarnation === 0) return applied;
  if (proof === 'fencing') fencedAlone(state, command);
  if (member.presence === 'joined') {
    lost(state, { kind: 'lost', node: peer, incarnation, ...silenceOf(command), atMs });
  }
  const person = proof === 'confirmed' ? { by } : {};
  down(state, { kind: 'down', node: peer, incarnation, proof, ...person, atMs });
  return applied;
}

/** R7, or a confirmed fencing: nothing of the lost incarnation runs any more. */
export function down(state: State, command: Of<'down'>): Outcome {
  if (command.proof === 'confirmed' && confirmGone(state, command.node)) return applied;
  const member = current(state, command);
  // A node that was down by time alone can be proven off later: then resources that need the proof may start elsewhere.
  const isProvenLater =
    member?.presence === 'down' && member.proof === 'lease' && command.proof !== 'lease';
  if (member === undefined || (member.presence !== 'lost' && !isProvenLater)) {
    return refused('stale', `${command.node} is not lost`);
  }
  if (!isProvenLater) takeStartsForDone(state, command.node);
  const isNoted = command.proof === 'lease' && state.level >= OUTLASTING_LEVEL;
  const left = isNoted ? leftRunning(state, member) : [];
  const { outlasting: _, ...before } = member;
  const after = { ...before, proof: command.proof, ...noteOf(left) };
  if (isProvenLater) state.members.set(member.node, after);
  else setPresence(state, after, 'down', command.atMs);
  followPresence(state, command.node);
  record(state, command.atMs, {
    kind: 'node-down',
    node: command.node,
    incarnation: member.incarnation,
    proof: command.proof,
    by: command.by,
    ...noteOf(left),
    ...(command.proof === 'lease' && unarmedMark(state, command.node)),
  });
  if (command.proof === 'confirmed') {
    endFencing(state, command.node, storedTexts.isConfirmed, command.atMs);
  }
  return applied;
}

/** An operator confirms that a node which has left, or has never joined, runs nothing. Returns whether that is news. */
function confirmGone(state: State, node: NodeId): boolean {
  const member = state.members.get(node);
  if (member?.presence !== 'left' && member?.presence !== 'absent') return false;
  const { isUnseen = false, ...seen } = member;
  if (isUnseen) state.members.set(node, seen);
  const hadRuns = noteOff(state, node);
  return confirmUnarmed(state, node) || hadRuns || isUnseen;
}

/** Resources that the end of its lease has not stopped on a node. */
function leftRunning(state: State, member: MemberStatus): readonly ResourceId[] {
  if (keepsRuns(state)) return outlastingOn(state, member);
  const { config, instances, runs } = state;
  const { node, keeps } = member;
  if (config === undefined) return [];
  const running = [...instances.values()]
    .filter((status) => status.node === node && status.role !== 'stopped')
    .flatMap(({ instance }) => {
      const present = primitiveById(config, primitiveOf(instance));
      return runs.definitions.get(instanceKey(instance, node)) ?? present ?? [];
    });
  return outlasting(config, running, keeps);
}

function noteOf(left: readonly ResourceId[]): Pick<MemberStatus, 'outlasting'> {
  return left.length === 0 ? {} : { outlasting: left };
}

/** The member, if the command speaks of its present incarnation. */
function current(
  state: State,
  command: { readonly node: NodeId; readonly incarnation: number },
): MemberStatus | undefined {
  const member = state.members.get(command.node);
  return member?.incarnation === command.incarnation ? member : undefined;
}

function setPresence(
  state: State,
  member: MemberStatus,
  presence: MemberStatus['presence'],
  atMs: number,
): void {
  const { isSilent: _, ...rest } = member;
  state.members.set(member.node, { ...rest, presence, sinceMs: atMs });
}

/** A start in progress may have taken effect: its instance is also to be taken over, or stopped. */
function takeStartsForDone(state: State, node: NodeId): void {
  for (const order of [...state.orders.values()]) {
    if (order.node !== node) continue;
    dropOrder(state, order);
    if (order.action !== 'start' && order.action !== 'migrate-from') continue;
    state.instances.set(instanceKey(order.instance, node), {
      instance: order.instance,
      node,
      role: 'started',
      assignment: order.id,
      failed: undefined,
      blocked: undefined,
      sinceMs: order.atMs,
    });
  }
}

/**
 * Below `RUNS_LEVEL`, a copy of a clone that was removed from the configuration keeps its status. Copies outlive the membership
 * of their node, and nothing else would show that it has run.
 */
function isUnconfiguredCopy(state: State, { instance, role }: InstanceStatus): boolean {
  if (keepsRuns(state)) return false;
  return role !== 'stopped' && !isExclusive(instance) && !isCopyConfigured(state, instance);
}

/** Deletes the statuses of a node, except those that it keeps, and all its orders. The records of its runs stay. */
function forgetNode(
  state: State,
  node: NodeId,
  isKept: (status: InstanceStatus) => boolean = () => false,
): void {
  state.leaving.delete(node);
  for (const [key, status] of state.instances) {
    if (status.node !== node || isKept(status)) continue;
    state.instances.delete(key);
    if (keepUnconfirmed(state, status)) continue;
    // Below `RUNS_LEVEL`, only its definition shows that a copy may still run there (`recallCopies`).
    if (isExclusive(status.instance) || status.role === 'stopped') state.runs.dropUnused(key);
  }
  for (const order of state.orders.values()) if (order.node === node) dropOrder(state, order);
}

/** The answer will never come. */
function dropOrder(state: State, order: Order): void {
  state.orders.delete(order.id);
  noteUnfinished(state, order, state.lastMs);
  if (keepsRuns(state) && !skipsProbes(state)) state.runs.dropUnused(keyOf(order));
}
