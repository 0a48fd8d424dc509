import { Basis } from '../../../base/basis.ts';
import { type InstanceId, isExclusive, primitiveOf } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { hasMaintenance, isInMaintenance } from '../../../model/lease/outside.ts';
import type { OperationResult } from '../../../model/operation.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { restartOperation } from '../../executor/operations.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import type { NodeStart } from '../node-io.ts';
import type { NodePart } from '../node-part.ts';
import { workOf } from './instance-work.ts';
import type { OwnWork } from './own-work.ts';

/** Ids of operations differ from those of other parts. */
const FIRST_ID = 2 ** 44;

/**
 * Lets a person move an address in maintenance. Its owner restores it also then, because a program that configures the network may
 * have deleted it. The owner takes that back once the log shows that the address is set on another node.
 */
export class MovedAddresses implements NodePart {
  readonly #work: Pick<OwnWork, 'take'>;
  readonly #basis = new Basis();
  /** The addresses that this node has restored in the present maintenance. */
  readonly #restored = new Set<InstanceId>();
  readonly #stops = new Map<number, InstanceId>();
  #movable: ReadonlySet<InstanceId> = new Set();
  #nextId: number;

  constructor({ firstOperation }: NodeStart, work: Pick<OwnWork, 'take'>) {
    this.#nextId = FIRST_ID + firstOperation;
    this.#work = work;
  }

  /** The addresses that a person may have set on this node: in their maintenance, and until the probe that follows its end. */
  get movable(): ReadonlySet<InstanceId> {
    return this.#movable;
  }

  restored(instance: InstanceId): void {
    this.#restored.add(instance);
  }

  advance(context: NodeContext): void {
    const { state, self } = context;
    if (this.#basis.isNew(state, state.changed, state.config)) {
      const unprobed = [...this.#movable].filter(
        (it) => isAddress(state, it) && state.instance(it, self) === undefined,
      );
      this.#movable = new Set([...unprobed, ...maintainedAddresses(context)]);
    }
    for (const instance of this.#restored) {
      const isOwned = state.instance(instance, self)?.assignment !== undefined;
      if (!isOwned || !this.#movable.has(instance)) this.#restored.delete(instance);
      else if (isSetByHand(state, instance)) this.#giveUp(instance, context);
    }
  }

  #giveUp(instance: InstanceId, context: NodeContext): void {
    const { state, self, incarnation } = context;
    this.#restored.delete(instance);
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
