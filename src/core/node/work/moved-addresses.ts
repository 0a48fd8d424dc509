import { Basis } from '../../../base/basis.ts';
import { addMs, type Instant } from '../../../base/instant.ts';
import { type InstanceId, isExclusive, primitiveOf } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { hasMaintenance, isInMaintenance } from '../../../model/lease/outside.ts';
import type { OperationResult } from '../../../model/operation.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { restartOperation } from '../../executor/operations.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { CurrentReads } from '../log/current-reads.ts';
import type { NodeStart } from '../node-io.ts';
import type { NodePart } from '../node-part.ts';
import { workOf } from './instance-work.ts';
import type { OwnWork } from './own-work.ts';

/** Ids of operations differ from those of other parts. */
const FIRST_ID = 2 ** 44;
/** A maintenance that a new agent sees begin within this time may be older than the agent. */
const CATCH_UP_MS = 2000;

/**
 * Lets a person move an address in maintenance. Its owner restores it also then, because a program that configures the network may
 * have deleted it. The owner gives it up once the log shows it on another node, unless this agent knows that it was never away.
 */
export class MovedAddresses implements NodePart {
  readonly #work: Pick<OwnWork, 'take'>;
  readonly #reads: CurrentReads;
  readonly #basis = new Basis();
  /** The assignments that need no stop: their addresses were set throughout the maintenance, or have had one. */
  readonly #kept = new Map<InstanceId, number | undefined>();
  readonly #currentAt: Instant;
  readonly #stops = new Map<number, InstanceId>();
  #movable: ReadonlySet<InstanceId> = new Set();
  #isAsking = false;
  #nextId: number;

  constructor(
    { firstOperation, now }: NodeStart,
    work: Pick<OwnWork, 'take'>,
    reads: CurrentReads,
  ) {
    this.#reads = reads;
    this.#nextId = FIRST_ID + firstOperation;
    this.#work = work;
    this.#currentAt = addMs(now, CATCH_UP_MS);
  }

  /** The addresses that a person may have set on this node: in their maintenance, and until the probe that follows its end. */
  get movable(): ReadonlySet<InstanceId> {
    return this.#movable;
  }

  restored(instance: InstanceId): void {
    this.#kept.delete(instance);
  }

  advance(context: NodeContext): void {
    const { state, isPaused, raft } = context;
    if (this.#basis.isNew(state, state.changed, state.config)) this.#follow(context);
    if (isPaused) this.#kept.clear();
    if (this.#isAsking || raft.leader === undefined || this.#moved(context).length === 0) return;
    // After a start or a pause, the log may show an address that the person has removed since.
    this.#isAsking = true;
    this.#reads.ask((isCurrent) => {
      this.#isAsking = false;
      if (!isCurrent) return;
      this.#follow(context);
      for (const instance of this.#moved(context)) this.#giveUp(instance, context);
    }, context);
  }

  #moved({ state, self, isPaused }: NodeContext): readonly InstanceId[] {
    return [...this.#movable].filter((instance) => {
      const { assignment, failed, outside } = state.instance(instance, self) ?? {};
      if (isPaused || assignment === undefined || (failed ?? outside) !== undefined) return false;
      if (this.#kept.get(instance) === assignment || !isSetByHand(state, instance)) return false;
      return !state.facts().orders.some((it) => it.instance === instance && it.node === self);
    });
  }

  #follow(context: NodeContext): void {
    const { state, self, now } = context;
    const before = this.#movable;
    const unprobed = [...before].filter(
      (it) => isAddress(state, it) && state.instance(it, self) === undefined,
    );
    this.#movable = new Set([...unprobed, ...maintainedAddresses(context)]);
    for (const instance of before.difference(this.#movable)) this.#kept.delete(instance);
    if (now < this.#currentAt) return;
    for (const instance of this.#movable.difference(before))
      this.#kept.set(instance, state.instance(instance, self)?.assignment);
  }

  #giveUp(instance: InstanceId, context: NodeContext): void {
    const { state, self, incarnation } = context;
    this.#kept.set(instance, state.instance(instance, self)?.assignment);
    const work = workOf(state, instance, self);
    if (work === undefined) return;
    const id = this.#nextId++;
    this.#stops.set(id, instance);
    const operation = restartOperation(id, { instance, incarnation }, work, 'stop');
    context.emit({ kind: 'operate', operation });
  }

  /** The log learns of it like of any service that was stopped by hand. After a failed stop the monitor decides. */
  operationEnded(id: number, { status, exitCode }: OperationResult, context: NodeContext): void {
    const instance = this.#stops.get(id);
    if (instance === undefined) return;
    this.#stops.delete(id);
    const certain = status === 'done' && exitCode === 0;
    this.#work.take({ kind: 'ended', instance, detail: 'it was moved by hand', certain }, context);
  }
}

function isAddress({ config }: ClusterState, instance: InstanceId): boolean {
  const agent = primitiveById(config, primitiveOf(instance))?.agent;
  return isExclusive(instance) && agent !== undefined && kindOf(agent).setsAddresses === true;
}

/** The addresses that are in maintenance on this node, or where they are set. */
function maintainedAddresses({ state, self }: NodeContext): readonly InstanceId[] {
  const { config } = state;
  if (config === undefined || !hasMaintenance(config)) return [];
  const { instances } = state.facts();
  return instances
    .filter(({ node, role }) => node === self || role !== 'stopped')
    .filter((it) => isInMaintenance(config, it.instance, it.node) && isAddress(state, it.instance))
    .map(({ instance }) => instance);
}

/** Whether a working node has all addresses of an instance as configured, without owning them. */
function isSetByHand(state: ClusterState, instance: InstanceId): boolean {
  return state.members().some(({ node, presence, behind }) => {
    const { outside, assignment } = state.instance(instance, node) ?? {};
    const isWhole = outside !== undefined && outside.obstacle === undefined;
    return isWhole && assignment === undefined && presence === 'joined' && behind === undefined;
  });
}
