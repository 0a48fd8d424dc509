import { beyondLeaseIn } from '../../../model/agents/beyond-lease.ts';
import type { Happening, LocalHappening } from '../../../model/event.ts';
import { type InstanceId, isExclusive, type NodeId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';
import { workOf } from '../work/instance-work.ts';

/** Takes from the events of an assumed state those that really happen: the actions and failures on this node. */
export class InterimEvents {
  readonly #record: (what: LocalHappening) => void;
  /** The last event of the assumed state that was read. */
  #read = 0;
  /** Why each instance is being started. */
  readonly #reasons = new Map<InstanceId, Reason>();

  constructor(record: (what: LocalHappening) => void) {
    this.#record = record;
  }

  /** The assumed state is a copy of the present one. `running`: what this node runs in it. */
  begin(
    peer: NodeId,
    hasBooted: boolean,
    running: readonly InstanceId[],
    { self: node, state }: NodeContext,
  ): void {
    this.#read = state.lastEvent;
    // An order may have been carried out without the log showing it.
    const ordered = [...state.orders()]
      .filter((order) => order.node === node)
      .map(({ instance }) => instance);
    const kept = hasBooted ? [] : running.filter((id) => isExclusive(id) && !ordered.includes(id));
    this.#record({
      kind: 'alone-begun',
      node,
      peer,
      hasBooted,
      ...(kept.length === 0 ? {} : { kept }),
    });
  }

  resume({ state }: NodeContext): void {
    this.#read = state.lastEvent;
  }

  follow(assumed: ClusterState, { self }: NodeContext): void {
    for (const { what } of assumed.eventsAfter(this.#read, Number.MAX_SAFE_INTEGER)) {
      if ('instance' in what && what.node === self) this.#take(what);
    }
    this.#read = assumed.lastEvent;
  }

  /** Copies, and what another daemon or the kernel runs, outlive the heart. */
  putDown(
    running: readonly InstanceId[],
    assumed: ClusterState,
    { self: node }: NodeContext,
  ): void {
    for (const instance of running.filter(isExclusive)) {
      const work = workOf(assumed, instance, node);
      if (work === undefined || beyondLeaseIn(assumed, work.primitive) !== undefined) continue;
      this.#record({ kind: 'alone-stopped', node, instance });
    }
  }

  end(stopped: readonly InstanceId[], { self: node }: NodeContext): void {
    this.#reasons.clear();
    this.#record({ kind: 'alone-ended', node, stopped });
  }

  #take(what: Extract<Happening, { readonly instance: InstanceId }>): void {
    const { instance, node } = what;
    if (what.kind === 'failed') this.#record({ ...what, kind: 'alone-failed' });
    if (what.kind === 'ordered' && what.action === 'start')
      this.#reasons.set(instance, what.reason);
    if (what.kind === 'ordered' && what.action === 'stop') {
      this.#record({ kind: 'alone-stopped', node, instance });
    }
    if (what.kind === 'done' && what.action === 'start') {
      this.#record({ kind: 'alone-started', node, instance, reason: this.#reasons.get(instance) });
    }
  }
}
