import { isOwnedBy, type ResetOrder, type Slot, slotPlace } from '../model/fencing/fence-disk.ts';
import { isPending } from '../model/fencing/fencing.ts';
import type { NodeId } from '../model/ids.ts';
import type { FenceDisks } from '../runtime/fence/fence-disks.ts';
import { journal } from '../runtime/journal.ts';
import type { FenceDevicesOptions } from './fence-devices.ts';

export interface AbandonedOrdersOptions extends Pick<FenceDevicesOptions, 'self' | 'node'> {
  readonly disks: Pick<FenceDisks, 'slots' | 'withdraw'>;
  /** Whether this node is trying to fence that one at present. */
  readonly isAttempted: (node: NodeId) => boolean;
}

/**
 * D8: a fencing that is given up leaves its order on the disks, and a node that could not read them then would reset itself when
 * they return. So every read for a check removes such orders.
 */
export class AbandonedOrders {
  readonly #options: AbandonedOrdersOptions;
  /** For each disk: the orders that this agent has written or read there since it last saw all slots. */
  readonly #known = new Map<string, readonly ResetOrder[]>();

  constructor(options: AbandonedOrdersOptions) {
    this.#options = options;
  }

  wrote(disk: string, order: ResetOrder): void {
    const others = this.on(disk).filter(({ node }) => node !== order.node);
    this.#known.set(disk, [...others, order]);
  }

  /** The orders that are on a disk as far as this agent knows, also while it cannot read it. */
  on(disk: string): readonly ResetOrder[] {
    return this.#known.get(disk) ?? [];
  }

  /** The first slots of a disk, after the abandoned orders were removed from them. A text says why they cannot be read. */
  async sweep(disk: string, count: number): Promise<readonly Slot[] | string> {
    const read = await this.#options.disks.slots(disk, 0, count);
    if (typeof read === 'string') return read;
    const slots = await Promise.all(read.map((slot, at) => this.#cleaned(disk, slot, at)));
    this.#known.set(
      disk,
      slots.flatMap(({ order }) => order ?? []),
    );
    return slots;
  }

  async #cleaned(disk: string, slot: Slot, at: number): Promise<Slot> {
    const { order } = slot;
    if (order === undefined || !this.#isAbandoned(order)) return slot;
    if ((await this.#options.disks.withdraw(disk, at)) !== undefined) return slot;
    journal(
      'notice',
      `agent: removed the order to reset ${order.node} from ${disk}: that fencing was given up`,
    );
    return { ...slot, order: undefined };
  }

  /**
   * A removal is always safe (D4), but it delays a fencing. A node that is cut off knows of none in the log, so it removes only
   * what it has written itself.
   */
  #isAbandoned(order: ResetOrder): boolean {
    const { self, node, isAttempted } = this.#options;
    const { state, raft } = node();
    const member = state.member(order.node);
    const place = slotPlace(state.config?.fencing, state.fencing, order.node);
    if (member?.presence !== 'joined' || place === undefined) return false;
    if (!isOwnedBy(order, { ...member, since: place.since }) || isAttempted(order.node))
      return false;
    if (state.fencing.requests.some((item) => item.node === order.node && isPending(item)))
      return false;
    return order.by === self || (raft.leader === self && order.node !== self);
  }
}
