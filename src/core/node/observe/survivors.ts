import type { ClusterEvent, LocalHappening } from '../../../model/event.ts';
import { inOrderOfTime } from '../../../model/event-order.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { gateNameOf } from '../../../model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { works } from '../../../model/status.ts';
import { isActive, isHealthy } from '../../executor/role-check.ts';
import type { NodeContext } from '../context.ts';

/**
 * Instances that run although `lease-ended` names them: they were only paused, or a heart died before it had killed
 * them. No start follows, so the first monitor after that corrects the history.
 */
export class Survivors {
  #isGateOpen = false;
  /** The monitors that have begun in the open gate, by the id of the operation. */
  readonly #monitors = new Map<number, InstanceId>();
  /** The instances whose history is right, since this heart has started. */
  readonly #known = new Set<InstanceId>();

  heartHello(): void {
    this.#known.clear();
    this.gate(false);
  }

  paused(): void {
    this.#known.clear();
  }

  gate(isOpen: boolean): void {
    this.#isGateOpen = isOpen;
    if (!isOpen) this.#monitors.clear();
  }

  began({ id, instance, action }: Operation): void {
    if (action === 'start' || action === 'promote') this.#known.add(instance);
    if (action !== 'monitor' || !this.#isGateOpen || this.#known.has(instance)) return;
    this.#monitors.set(id, instance);
  }

  /** The events that the history lacks. */
  ended(
    operation: number,
    result: OperationResult,
    history: () => readonly ClusterEvent[],
    context: NodeContext,
  ): readonly LocalHappening[] {
    const { state, self: node, wallMs } = context;
    const instance = this.#monitors.get(operation);
    this.#monitors.delete(operation);
    if (instance === undefined || !isActive(result)) return [];
    const logged = state.instance(instance, node);
    if (this.#known.has(instance) || logged === undefined || !works(logged)) return [];
    this.#known.add(instance);
    const end = lastEnd(instance, history(), context);
    if (end === undefined) return [];
    const downMs = Math.max(0, wallMs - end.atMs);
    const actions = [
      ...(end.isStopped ? (['start'] as const) : []),
      ...(isHealthy('promoted', result) ? (['promote'] as const) : []),
    ];
    return actions.map((action) => ({ kind: 'resumed', node, instance, action, downMs }));
  }
}

/** The end of a lease of this incarnation, if it is the last that the history says about the instance on this node. */
function lastEnd(
  instance: InstanceId,
  history: readonly ClusterEvent[],
  { self, incarnation, state }: NodeContext,
): { readonly atMs: number; readonly isStopped: boolean } | undefined {
  const isEnd = ({ what }: ClusterEvent): boolean =>
    what.kind === 'lease-ended' &&
    what.node === self &&
    what.incarnation >= gateNameOf(state.member(self), incarnation) &&
    [...what.stopped, ...what.demoted].includes(instance);
  const isChange = ({ what }: ClusterEvent): boolean =>
    (what.kind === 'resumed' || (what.kind === 'done' && what.action !== 'probe')) &&
    what.node === self &&
    what.instance === instance;
  if (!history.some(isEnd)) return undefined;
  const last = inOrderOfTime(history).findLast((event) => isEnd(event) || isChange(event));
  if (last?.what.kind !== 'lease-ended') return undefined;
  return { atMs: last.atMs, isStopped: last.what.stopped.includes(instance) };
}
