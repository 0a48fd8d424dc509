import type { InstanceId } from '../../model/ids.ts';
import type { OperationResult } from '../../model/operation.ts';
import type { NoticeType, Order } from '../../model/status.ts';
import { copyLists } from './copy-lists.ts';
import type { DueNotice, ExecutorEffect, Work } from './executor-io.ts';

/** A notification for a copy on this node. */
export interface Notice {
  readonly instance: InstanceId;
  readonly work: Work;
  /** The notice as meta attributes (OCF: OCF_RESKEY_CRM_meta_notify_…). */
  readonly meta: Readonly<Record<string, string>>;
  readonly round: Round;
}

/** Orders in one notification. The cluster learns that it is done when all copies on this node have answered. */
interface Round {
  readonly type: NoticeType;
  readonly orders: readonly Order[];
  left: number;
  late: boolean;
}

type Notified = ExecutorEffect & { readonly kind: 'notified' };

/**
 * Notifies the copies of clones that want it before and after an action on another copy, once for each order. In the
 * log the order waits until all nodes with copies have reported that theirs were notified.
 */
export class Notices {
  /** Notifications that were begun or are done, until the log has them. */
  #known = new Set<string>();
  /** The round of notifications that an operation belongs to. */
  readonly #underWay = new Map<number, Round>();

  /** Notifications to deliver now, and reports for those that need none because no copy is active here. */
  follow(due: readonly DueNotice[]): readonly (Notice | Notified)[] {
    const standing = new Set<string>();
    const found = due.flatMap((item): readonly (Notice | Notified)[] => {
      const { type, copies } = item;
      const fresh = item.orders.filter((order) => !this.#known.has(keyOf(type, order)));
      for (const order of item.orders) standing.add(keyOf(type, order));
      if (fresh.length === 0) return [];
      const round: Round = { type, orders: fresh, left: copies.length, late: false };
      if (copies.length === 0) return [notified(round)];
      const meta = {
        ...copyLists(item.clone),
        'notify-type': type,
        'notify-operation': fresh[0]?.action ?? '',
      };
      return copies.map(({ instance, work }) => ({ instance, work, meta, round }));
    });
    this.#known = standing;
    return found;
  }

  begun(operation: number, { round }: Notice): void {
    this.#underWay.set(operation, round);
  }

  /** An operation has a result. A copy counts as notified whatever its result is. */
  answered(operation: number, { status }: OperationResult): readonly Notified[] {
    const round = this.#underWay.get(operation);
    if (round === undefined) return [];
    this.#underWay.delete(operation);
    round.left -= 1;
    round.late ||= status === 'timed-out';
    return round.left === 0 ? [notified(round)] : [];
  }
}

function keyOf(type: NoticeType, { id }: Order): string {
  return `${type} ${id}`;
}

function notified({ type, orders, late }: Round): Notified {
  return { kind: 'notified', type, orders, nodes: undefined, late };
}
