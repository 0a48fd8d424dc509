import type { InstanceId } from '../../model/ids.ts';
import { RowTable } from '../../model/resources/row-table.ts';
import type { Order } from '../../model/status.ts';
import type { Duties, ExecutorEffect, Work } from './executor-io.ts';

/**
 * Knows which orders have succeeded, for the orders that come after them. Results that this process has seen count
 * before the log has them, so the next order need not wait for the log. If an order fails, the store takes back those
 * that come after it.
 */
export class OrderChains {
  readonly #orders = new RowTable<number, Order>();
  /** The instances that wait for an order, by its id. */
  readonly #waiting = new Map<number, Set<InstanceId>>();
  readonly #onFreed: (instance: InstanceId) => void;
  readonly #succeeded = new Set<number>();
  readonly #prepared = new Set<number>();

  /** `onFreed`: an order that an instance has waited for is over. */
  constructor(onFreed: (instance: InstanceId) => void) {
    this.#onFreed = onFreed;
  }

  /** Takes over the orders in the log. Returns starts that follow soon and were not returned before. */
  follow({ orders, only }: Duties): readonly { readonly order: Order; readonly work: Work }[] {
    const before = this.#orders.within(only);
    for (const { id } of before) this.#orders.delete(id);
    for (const { order } of orders) this.#orders.set(order.id, order);
    for (const { id } of before.filter((it) => !this.#orders.has(it.id))) {
      this.#succeeded.delete(id);
      this.#prepared.delete(id);
      this.#free(id);
    }
    return orders.flatMap(({ order, work, veto }) => {
      const waits = order.after !== undefined || veto?.kind === 'wait';
      const isNew = waits && !this.#prepared.has(order.id);
      if (!isNew || order.action !== 'start' || work === undefined) return [];
      this.#prepared.add(order.id);
      return [{ order, work }];
    });
  }

  /** Takes results from the effects of a queue. Success has the same definition as in the store. */
  answered(effects: readonly ExecutorEffect[]): void {
    for (const effect of effects) {
      if (effect.kind !== 'answer') continue;
      const { status, exitCode } = effect.result;
      const { id } = effect.order;
      if (status !== 'done' || exitCode !== 0 || !this.#orders.has(id)) continue;
      this.#succeeded.add(id);
      this.#free(id);
    }
  }

  mayBegin({ after, instance }: Order): boolean {
    const open = after?.find((id) => !this.#succeeded.has(id) && this.#orders.has(id));
    if (open !== undefined)
      this.#waiting.set(open, (this.#waiting.get(open) ?? new Set()).add(instance));
    return open === undefined;
  }

  #free(id: number): void {
    for (const instance of this.#waiting.get(id) ?? []) this.#onFreed(instance);
    this.#waiting.delete(id);
  }
}
