import type { ApiRequest, ApiResponse } from '../../../api/requests.ts';
import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import type { HeartToAgent, PeerView } from '../../../core/membership/heart-protocol.ts';
import { type NodeContext, peerView } from '../../../core/node/context.ts';
import type { PendingProposals } from '../../../core/node/log/pending-proposals.ts';
import type { NodePart } from '../../../core/node/node-part.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { defaultOptions } from '../../../model/config.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { sightingOf } from '../../../model/lease/outside.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { type InstanceRole, isAlive } from '../../../model/status.ts';
import { evidenceOf } from '../model/evidence.ts';
import {
  joinedNotes,
  type Notes,
  noNotes,
  type Observation,
  RESOURCES_MAX,
} from '../model/notes.ts';
import { adopt, type Batch, serialOf } from '../state.ts';
import { wouldAfterEnd, wouldAfterLoss } from './would.ts';

interface Silence {
  readonly since: Instant;
  readonly detectMs: number;
  /** What ran on the peer before the log could forget it. */
  readonly instances: readonly InstanceId[];
  phase: 'short' | 'long' | 'noted';
}

/** While the cluster watches another manager, notes what this node sees by itself. That needs no quorum; the log gets it later. */
export class Recorder implements NodePart {
  readonly #proposals: PendingProposals;
  #period: Batch['period'] | undefined;
  #unsent: Notes = noNotes;
  #sent: Batch | undefined;
  readonly #probes = new Map<number, InstanceId>();
  /** Whether an instance ran, or was promoted, at its last probe. */
  readonly #serves = new Map<InstanceId, boolean>();
  readonly #peers = new Map<NodeId, Silence | 'heard'>();

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  request(
    { kind }: ApiRequest,
    respond: (response: ApiResponse) => void,
    { state, self, wallMs }: NodeContext,
  ): boolean {
    if (kind !== 'evidence') return false;
    const stored = state.sections.of(adopt);
    const period = periodOf(state) ?? stored.newest?.period;
    const known = stored.newest?.period.index === period?.index ? stored.newest : undefined;
    const sent = (this.#sent?.serial ?? 0) > serialOf(stored, self) ? this.#sent : undefined;
    const { notes, isComplete } = [known ?? noNotes, sent ?? noNotes, this.#unsent].reduce(
      joinedNotes,
    );
    const found = evidenceOf(notes, state.config?.options ?? defaultOptions);
    const { manager, sinceMs = wallMs } = period ?? {};
    respond({ kind, evidence: { manager, sinceMs, isComplete, ...found } });
    return true;
  }

  deadline(): Instant | undefined {
    let first: Instant | undefined;
    for (const silence of this.#peers.values()) {
      if (silence === 'heard' || silence.phase !== 'short') continue;
      first = earliest(first, addMs(silence.since, silence.detectMs));
    }
    return first;
  }

  operationBegan({ id, action, instance }: Operation): void {
    if (this.#period !== undefined && action === 'monitor') this.#probes.set(id, instance);
  }

  operationEnded(id: number, result: OperationResult, context: NodeContext): void {
    const instance = this.#probes.get(id);
    if (instance === undefined) return;
    this.#probes.delete(id);
    // A probe that is too slow on a busy host says nothing.
    if (result.status !== 'done' || !isFollowed(context.state, instance)) return;
    const { role, failedWith } = sightingOf(instance, result);
    const serves = failedWith === undefined && isServing(instance, role);
    const before = this.#serves.get(instance);
    this.#serves.set(instance, serves);
    const resource = primitiveOf(instance);
    if (!serves && before === true) {
      this.#note({ kind: 'ends', resource, would: wouldAfterEnd(instance, context) }, context);
    } else if (serves && !(before ?? servingOn(context.state, context.self).includes(instance))) {
      this.#note(
        { kind: 'runs', resource, role: isExclusive(instance) ? 'started' : 'promoted' },
        context,
      );
    }
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (this.#period === undefined || message.kind !== 'view') return;
    for (const peer of message.view.peers) this.#follow(peer, context);
  }

  #follow({ node: peer, heard, lastAt, grantMs }: PeerView, context: NodeContext): void {
    const before = this.#peers.get(peer);
    const { state, now } = context;
    if (heard) {
      this.#peers.set(peer, 'heard');
      const isNoted = typeof before === 'object' && before.phase === 'noted';
      if (isNoted) this.#note({ kind: 'heard', peer }, context, lastAt);
    } else if (before === 'heard' && isObserver(peer, context)) {
      const instances = servingOn(state, peer);
      this.#peers.set(peer, { since: lastAt ?? now, detectMs: grantMs, instances, phase: 'short' });
    }
  }

  advance(context: NodeContext): void {
    const { state, now } = context;
    if (this.#period === undefined && state.disarmed === undefined && this.#unsent === noNotes)
      return;
    this.#enter(periodOf(state), context);
    for (const [peer, silence] of this.#peers) {
      if (silence === 'heard' || silence.phase === 'noted') continue;
      if (now >= addMs(silence.since, silence.detectMs)) this.#noteSilence(peer, silence, context);
    }
    this.#send(context);
  }

  #enter(period: Batch['period'] | undefined, context: NodeContext): void {
    if (period?.index === this.#period?.index) return;
    this.#period = period;
    this.#unsent = noNotes;
    for (const memory of [this.#probes, this.#serves, this.#peers]) memory.clear();
    if (period !== undefined) this.#note({ kind: 'began' }, context);
  }

  /** Not while the other voters give the peer a lease. */
  #noteSilence(peer: NodeId, silence: Silence, context: NodeContext): void {
    const { since, detectMs, instances } = silence;
    const { voters } = context.raft.configurationStatus().configuration;
    const hears = (voter: NodeId): boolean => {
      const view = peerView(context, voter);
      return voter === peer || (view?.heard === true && view.hears.includes(peer));
    };
    const hasLease = voters.length > 1 && 2 * voters.filter(hears).length > voters.length;
    silence.phase = hasLease ? 'long' : 'noted';
    if (hasLease) return;
    const lostMs = wallTimeOf(addMs(since, detectMs), context);
    const plans = wouldAfterLoss(peer, instances, { lostMs, detectMs, voters }, context);
    const own = servingOn(context.state, context.self).map(primitiveOf);
    this.#note({ kind: 'silent', peer, detectMs, voters, plans, own }, context, since);
  }

  #note(what: Observation, context: NodeContext, at: Instant = context.now): void {
    const note = { ...what, node: context.self, atMs: wallTimeOf(at, context) };
    this.#unsent = joinedNotes(this.#unsent, { notes: [note], isComplete: true });
  }

  /** One batch at a time, so that they arrive in order. */
  #send({ state, self: node, wallMs: atMs, now }: NodeContext): void {
    const period = this.#period;
    if (period === undefined || this.#unsent === noNotes || this.#proposals.has(adopt.name)) return;
    // A batch of a former agent may still be under way.
    const serial = Math.max(Math.round(atMs), serialOf(state.sections.of(adopt), node) + 1);
    const command: Batch = { ...this.#unsent, period, node, serial };
    this.#sent = command;
    this.#unsent = noNotes;
    const isKnown = ({ sections }: ClusterState): boolean =>
      serialOf(sections.of(adopt), node) >= serial;
    this.#proposals.add(
      adopt.name,
      { kind: 'section', section: adopt.name, command, by: node, atMs },
      isKnown,
      now,
    );
  }
}

function periodOf({ disarmed }: ClusterState): Batch['period'] | undefined {
  if (disarmed?.phase !== 'on' || disarmed.manager === undefined) return undefined;
  return { index: disarmed.index, manager: disarmed.manager, sinceMs: disarmed.sinceMs };
}

function wallTimeOf(at: Instant, { now, wallMs }: NodeContext): number {
  return Math.round(wallMs - msBetween(at, now));
}

/** Two nodes without a vote grant each other nothing. */
function isObserver(peer: NodeId, { raft, self }: NodeContext): boolean {
  const { voters } = raft.configurationStatus().configuration;
  return voters.includes(self) || voters.includes(peer);
}

function isServing(instance: InstanceId, role: InstanceRole): boolean {
  return isExclusive(instance) ? role !== 'stopped' : role === 'promoted';
}

function isFollowed({ config }: ClusterState, instance: InstanceId): boolean {
  const followed = config === undefined ? [] : allPrimitives(config).slice(0, RESOURCES_MAX);
  return followed.some(({ id }) => id === primitiveOf(instance));
}

function servingOn(state: ClusterState, node: NodeId): readonly InstanceId[] {
  return state
    .instancesOn(node)
    .filter(
      (it) => isAlive(it) && isServing(it.instance, it.role) && isFollowed(state, it.instance),
    )
    .map(({ instance }) => instance);
}
