import type { InstanceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { Disarmed, Unreleased } from '../../../model/lease/disarmed.ts';
import { staysInGate } from '../../../model/lease/outside.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { handOverOperation } from '../../executor/operations.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { PartAround } from '../feature-node.ts';
import type { NodePart } from '../node-part.ts';
import { Currency } from './currency.ts';
import type { Errands } from './errands.ts';
import { workOf } from './instance-work.ts';
import type { OwnReleases } from './own-releases.ts';
import type { Prober } from './prober.ts';

/** The release of this node's resources in one phase `on`. */
interface Release {
  readonly index: number;
  readonly begun: Set<InstanceId>;
  readonly unreleased: Unreleased[];
}

/**
 * This node's part of docs/dev/model/disarm.md: it releases its resources when the cluster is disarmed, reports when it is armed
 * again, and puts what the log assigns to it under the lease. A new agent repeats each step: all are idempotent.
 */
export class OwnArming implements NodePart {
  readonly #around: Pick<PartAround, 'proposals' | 'currentReads' | 'mayStart'>;
  readonly #prober: Pick<Prober, 'lastRound'>;
  /** This part's operations, each with the assignment that it adopts. */
  readonly #own = new Map<number, { instance: InstanceId; assignment: number | undefined }>();
  /** The host watches these since their adoption, of which the log does not know yet. */
  readonly #unconfirmed = new Set<InstanceId>();
  readonly #errands: Errands;
  /** Undefined: the heart has not said it, or has yet to answer. */
  #isHeartDisarmed: boolean | undefined;
  #heartError: string | undefined;
  /** The heart has answered a request to disarm: its addresses are permanent. */
  #hasHeartReleased = false;
  readonly #currency: Currency;
  readonly #releases: Pick<OwnReleases, 'isReleasing'>;
  #release: Release | undefined;

  constructor(
    errands: Errands,
    around: Pick<PartAround, 'proposals' | 'currentReads' | 'mayStart'>,
    prober: Pick<Prober, 'lastRound'>,
    releases: Pick<OwnReleases, 'isReleasing'>,
  ) {
    this.#currency = new Currency(around.currentReads);
    this.#releases = releases;
    this.#errands = errands;
    this.#around = around;
    this.#prober = prober;
  }

  fromHeart(message: HeartToAgent): void {
    if (message.kind === 'hello') {
      this.#isHeartDisarmed = message.isDisarmed === true;
      this.#hasHeartReleased = false;
    } else if (message.kind === 'disarmed') {
      this.#isHeartDisarmed = message.on;
      this.#hasHeartReleased = message.on;
      this.#heartError = message.error;
    }
  }

  operationEnded(id: number, result: OperationResult, context: NodeContext): void {
    const { instance, assignment } = this.#own.get(id) ?? {};
    if (instance === undefined || !this.#own.delete(id)) return;
    const isDone = result.status === 'done' && result.exitCode === 0;
    // A slow host is no reason to restart a service, so the adoption is tried again.
    if (assignment !== undefined && result.status === 'timed-out') context.changed();
    else if (assignment !== undefined) {
      if (isDone) this.#unconfirmed.add(instance);
      this.#adopted(instance, assignment, isDone ? undefined : result.reason, context);
    } else if (!isDone) {
      this.#release?.unreleased.push({ instance, node: context.self, reason: result.reason });
    }
  }

  advance(context: NodeContext): void {
    this.#endWatches(context);
    const { disarmed, hasOutside } = context.state;
    if (disarmed?.phase === 'on') return this.#disarm(disarmed, context);
    if (this.#isHeartDisarmed === true) this.#askHeart(false, context);
    if (this.#isHeartDisarmed !== false) return;
    if (disarmed !== undefined) this.#reportArmed(disarmed, context);
    if (hasOutside) this.#adopt(context);
  }

  /** The executor only ends the watches of instances that it has owned. */
  #endWatches(context: NodeContext): void {
    const { state, self } = context;
    for (const instance of this.#unconfirmed) {
      const { assignment, outside } = state.instance(instance, self) ?? {};
      const isOwned = outside === undefined && state.member(self)?.presence === 'joined';
      if (assignment !== undefined && !isOwned) continue;
      this.#unconfirmed.delete(instance);
      if (assignment === undefined)
        context.emit({ kind: 'watch', instance, primitive: undefined, on: false });
    }
  }

  #askHeart(on: boolean, context: NodeContext): void {
    this.#isHeartDisarmed = undefined;
    context.toHeart({ kind: 'disarm', on });
  }

  #disarm({ index, holding }: Disarmed, context: NodeContext): void {
    const { state, self: node, incarnation, wallMs: atMs, now } = context;
    if (!this.#currency.isReached(context) || !isAtRest(context) || this.#own.size > 0) return;
    if (this.#isHeartDisarmed !== undefined && !this.#hasHeartReleased)
      this.#askHeart(true, context);
    if (this.#release?.index !== index) this.#release = { index, begun: new Set(), unreleased: [] };
    const { begun, unreleased } = this.#release;
    const left = state.instancesOn(node).filter(({ instance }) => !begun.has(instance));
    for (const { instance, role, outside } of left) {
      if (this.#isBusy(instance)) continue;
      begun.add(instance);
      const primitive = workOf(state, instance, node)?.primitive;
      if (primitive === undefined || staysInGate(primitive)) continue;
      if (role === 'stopped' || outside !== undefined) this.#begin(instance, undefined, context);
      else unreleased.push({ instance, node, reason: 'its stop or migration is not finished' });
    }
    const isDone = this.#own.size === 0 && left.every(({ instance }) => begun.has(instance));
    if (!isDone || !this.#hasHeartReleased || !holding.includes(node)) return;
    const all = [...unreleased, ...lostAddresses(this.#heartError, context)];
    this.#around.proposals.add(
      `released ${index} ${incarnation}`,
      { kind: 'released', node, incarnation, index, unreleased: all, atMs },
      (known) => !isAwaited(known, 'holding', index, { node, incarnation }),
      now,
    );
  }

  /** A3. */
  #reportArmed({ index, unarmed }: Disarmed, context: NodeContext): void {
    const { self: node, incarnation, wallMs: atMs, now } = context;
    if (!unarmed.includes(node) || this.#own.size > 0 || !isAtRest(context)) return;
    const sightings = this.#prober.lastRound;
    if (sightings === undefined) return;
    this.#around.proposals.add(
      `armed ${index} ${incarnation}`,
      { kind: 'armed', node, incarnation, index, sightings, atMs },
      (known) => !isAwaited(known, 'unarmed', index, { node, incarnation }),
      now,
    );
  }

  /** R11: inside the open gate, and only when the heart knows how to stop it. */
  #adopt(context: NodeContext): void {
    const { state, self, incarnation } = context;
    if (!this.#around.mayStart(incarnation)) return;
    // A stop may be over before the log has its result.
    const stops = [...state.orders()].filter(
      ({ node, action }) => node === self && action === 'stop',
    );
    const ending = new Set(stops.map(({ instance }) => instance));
    for (const { instance, assignment, outside, failed } of state.instancesOn(self)) {
      if (outside === undefined || assignment === undefined || failed !== undefined) continue;
      if (this.#isBusy(instance) || this.#around.proposals.has(`adopted ${assignment}`)) continue;
      if (!ending.has(instance)) this.#begin(instance, assignment, context);
    }
  }

  #adopted(
    instance: InstanceId,
    assignment: number,
    obstacle: string | undefined,
    { self: node, incarnation, wallMs: atMs, now }: NodeContext,
  ): void {
    const isKnown = (known: ClusterState): boolean => {
      const status = known.instance(instance, node);
      const isMember = known.member(node)?.incarnation === incarnation;
      return !isMember || status?.assignment !== assignment || status.outside === undefined;
    };
    const command = { kind: 'adopted', node, incarnation, instance, assignment, obstacle } as const;
    this.#around.proposals.add(`adopted ${assignment}`, { ...command, atMs }, isKnown, now);
  }

  #isBusy(instance: InstanceId): boolean {
    return this.#errands.isBusy(instance) || this.#releases.isReleasing(instance);
  }

  /** Adopts an instance under an assignment, or releases it. */
  #begin(instance: InstanceId, assignment: number | undefined, context: NodeContext): void {
    const { state, self, incarnation } = context;
    const work = workOf(state, instance, self);
    if (work === undefined) return;
    const action = assignment === undefined ? 'release' : 'adopt';
    const make = (id: number): Operation =>
      handOverOperation(id, { instance, incarnation }, work, action);
    this.#own.set(this.#errands.begin(instance, make, context), { instance, assignment });
  }
}

/** This node is a member on which everything is probed, and has no order left. */
function isAtRest({ state, self, incarnation }: NodeContext): boolean {
  const member = state.member(self);
  if (member?.presence !== 'joined' || member.incarnation !== incarnation) return false;
  return ![...state.orders()].some(({ node }) => node === self) && !state.lacksProbes(self);
}

function isAwaited(
  state: ClusterState,
  list: 'holding' | 'unarmed',
  index: number,
  { node, incarnation }: { readonly node: NodeContext['self']; readonly incarnation: number },
): boolean {
  const { presence, incarnation: present } = state.member(node) ?? {};
  if (presence !== 'joined' || present !== incarnation) return false;
  return state.disarmed?.index === index && state.disarmed[list].includes(node);
}

/** The heart does not say which of its addresses it could not make permanent. */
function lostAddresses(
  reason: string | undefined,
  { state, self: node }: NodeContext,
): readonly Unreleased[] {
  if (reason === undefined) return [];
  return state.instancesOn(node).flatMap(({ instance, role }) => {
    const agent = role === 'stopped' ? undefined : workOf(state, instance, node)?.primitive.agent;
    return agent !== undefined && kindOf(agent).setsAddresses ? [{ instance, node, reason }] : [];
  });
}
