import { assert } from '../../../base/assert.ts';
import type { InstanceId } from '../../../model/ids.ts';
import type { Operation } from '../../../model/operation.ts';
import type { Executor } from '../../executor/executor.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import type { NodeContext } from '../context.ts';

/**
 * Operations without an order: probes, releases, adoptions and `resource debug`. They pass the queue of their instance like all others, so none
 * overlaps another operation, and an order waits for it or cancels it.
 */
export class Errands {
  readonly #own: Executor;
  readonly #interim: Pick<InterimWork, 'executor' | 'takes'>;

  constructor(own: Executor, interim: Pick<InterimWork, 'executor' | 'takes'>) {
    this.#own = own;
    this.#interim = interim;
    own.pairWith(interim.executor);
  }

  isBusy(instance: InstanceId): boolean {
    return this.#own.isBusy(instance) || this.#interim.executor.isBusy(instance);
  }

  /** Takes a free queue for an operation whose result is only for a person. */
  admit(operation: Operation, { now }: NodeContext): void {
    const executor = this.#interim.takes(operation.instance) ? this.#interim.executor : this.#own;
    if (!this.isBusy(operation.instance)) executor.beginErrand(() => operation, now);
  }

  hasAdmitted({ id }: Operation): boolean {
    return this.#own.awaits(id) || this.#interim.executor.awaits(id);
  }

  /** The instance must not be busy. Returns the id with which `NodePart.operationEnded` gets the result. */
  begin(instance: InstanceId, make: (id: number) => Operation, context: NodeContext): number {
    assert(!this.isBusy(instance), 'node: a second operation of one instance');
    // An adoption may outlast the time alone, and the orders of the log must wait for it.
    const isInterim = this.#interim.takes(instance) && make(0).action === 'monitor';
    const executor = isInterim ? this.#interim.executor : this.#own;
    const operation = executor.beginErrand(make, context.now);
    context.emit({ kind: 'operate', operation });
    return operation.id;
  }
}
