import { addMs, type Instant } from '../../../base/instant.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import type { Veto } from '../../executor/executor-io.ts';
import { handOverOperation } from '../../executor/operations.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import type { NodeContext } from '../context.ts';
import type { PartAround } from '../feature-node.ts';
import type { NodePart } from '../node-part.ts';
import { Currency } from './currency.ts';
import type { Errands } from './errands.ts';
import { workOf } from './instance-work.ts';

/** The wait after a release that has timed out, or that the gate has interrupted. */
const RETRY_MS = 500;

type Around = Pick<PartAround, 'proposals' | 'currentReads' | 'mayStart'>;

/** The release of one run: first an operation, then a request to the heart if it has addresses. */
interface Release {
  readonly run: number;
  readonly incarnation: number;
  readonly setsAddresses: boolean;
  step: number | 'heart' | 'done';
}

/**
 * M2: takes the runs that maintenance has released out of this node's gate (docs/dev/model/maintenance.md). Each step is idempotent, so
 * a new agent repeats all. No other operation on an instance overlaps its release.
 */
export class OwnReleases implements NodePart {
  readonly #around: Around;
  readonly #interim: Pick<InterimWork, 'takes'>;
  readonly #currency: Currency;
  readonly #releases = new Map<InstanceId, Release>();
  readonly #errands: Errands;
  readonly #underWay = new Map<number, InstanceId>();
  #retryAt: Instant | undefined;

  constructor(errands: Errands, around: Around, interim: Pick<InterimWork, 'takes'>) {
    this.#errands = errands;
    this.#around = around;
    this.#interim = interim;
    this.#currency = new Currency(around.currentReads);
  }

  isReleasing(instance: InstanceId): boolean {
    return (this.#releases.get(instance)?.step ?? 'done') !== 'done';
  }

  deadline(): Instant | undefined {
    return this.#retryAt;
  }

  vetoes({ state, self }: NodeContext): readonly (readonly [order: number, Veto])[] {
    if (this.#releases.size === 0) return [];
    return [...state.orders()]
      .filter(({ node, instance }) => node === self && this.isReleasing(instance))
      .map(({ id }) => [id, { kind: 'wait' }]);
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation, now } = context;
    if (this.#retryAt !== undefined && now >= this.#retryAt) this.#retryAt = undefined;
    for (const [instance, release] of this.#releases) {
      const { run, isPending } = state.instance(instance, self)?.outside ?? {};
      const isUnanswered =
        isPending && !this.#around.proposals.has(`run-released ${instance} ${run}`);
      const isOver = run !== release.run || incarnation !== release.incarnation || isUnanswered;
      if (isOver && release.step === 'done') this.#releases.delete(instance);
    }
    if (!state.hasOutside || this.#retryAt !== undefined || !this.#around.mayStart(incarnation))
      return;
    for (const { instance, outside: { run } = {} } of state.instancesOn(self)) {
      if (run === undefined || this.#releases.has(instance) || this.#isBusy(instance, context))
        continue;
      const work = workOf(state, instance, self);
      if (work === undefined || !this.#currency.isReached(context)) continue;
      const make = (id: number): Operation => ({
        ...handOverOperation(id, { instance, incarnation }, work, 'release'),
        isForMaintenance: true,
      });
      const step = this.#errands.begin(instance, make, context);
      this.#underWay.set(step, instance);
      const setsAddresses = kindOf(work.primitive.agent).setsAddresses === true;
      this.#releases.set(instance, { run, incarnation, setsAddresses, step });
    }
  }

  /** A report that is on its way may end the record, and a unit must not be free without one. */
  #isBusy(instance: InstanceId, { state, self }: NodeContext): boolean {
    return (
      this.#interim.takes(instance) ||
      this.#around.proposals.has(`seen ${instance}`) ||
      this.#errands.isBusy(instance) ||
      state.ordersFor(instance, self).length > 0
    );
  }

  operationEnded(
    id: number,
    { status, exitCode, reason }: OperationResult,
    context: NodeContext,
  ): void {
    const instance = this.#underWay.get(id);
    this.#underWay.delete(id);
    const release = instance && this.#releases.get(instance);
    if (!instance || release?.step !== id) return;
    const isDone = status === 'done' && exitCode === 0;
    if (isDone && release.setsAddresses) {
      release.step = 'heart';
      context.toHeart({ kind: 'release-run', instance });
    } else if (isDone) this.#report(instance, release, undefined, context);
    else if (status !== 'timed-out' && this.#around.mayStart(release.incarnation))
      this.#report(instance, release, reason, context);
    else this.#retry(instance, context);
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (message.kind !== 'hello' && message.kind !== 'released') return;
    for (const [instance, release] of this.#releases) {
      if (message.kind === 'released' && message.instance !== instance) continue;
      if (release.step !== 'heart') continue;
      if (message.kind === 'hello' || message.isRefused) this.#retry(instance, context);
      else this.#report(instance, release, message.error, context);
    }
  }

  #retry(instance: InstanceId, context: NodeContext): void {
    this.#releases.delete(instance);
    this.#retryAt = addMs(context.now, RETRY_MS);
    context.changed();
  }

  #report(
    instance: InstanceId,
    release: Release,
    obstacle: string | undefined,
    context: NodeContext,
  ): void {
    const { self: node, wallMs: atMs, now } = context;
    const { run, incarnation } = release;
    const isKnown = (known: ClusterState): boolean => {
      const { outside } = known.instance(instance, node) ?? {};
      return (
        known.member(node)?.incarnation !== incarnation ||
        outside?.run !== run ||
        !outside.isPending
      );
    };
    release.step = 'done';
    context.changed();
    if (isKnown(context.state)) return;
    const command = {
      kind: 'run-released',
      instance,
      node,
      incarnation,
      run,
      obstacle,
      atMs,
    } as const;
    this.#around.proposals.add(`run-released ${instance} ${run}`, command, isKnown, now);
  }
}
