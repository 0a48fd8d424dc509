import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { SWITCHOVER_LEVEL } from '../../model/levels.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import type { InstanceStatus, Order } from '../../model/status.ts';
import { noteStatus } from './runs/run-notes.ts';
import type { State } from './state.ts';

/** A copy that gives back its order to promote was not promoted, so its run no longer keeps others from the role. */
export function noteWithdrawal(
  state: State,
  order: Order,
  status: InstanceStatus | undefined,
): void {
  if (order.action !== 'promote' || state.level < SWITCHOVER_LEVEL) return;
  if (status?.role === 'started') noteStatus(state, status);
  countWithdrawal(state, order);
}

/** The scheduler has no memory, and must end a switchover whose target keeps giving back its order. */
function countWithdrawal(state: State, { instance, node }: Order): void {
  const cloneOf = (id: ResourceId) => chainTo(state.config?.resources ?? [], id).at(-1);
  const clone = cloneOf(primitiveOf(instance));
  state.wishes = state.wishes.map((wish) =>
    wish.kind === 'move' && wish.to === node && cloneOf(wish.resource) === clone
      ? { ...wish, withdrawals: (wish.withdrawals ?? 0) + 1 }
      : wish,
  );
}
