/** Whether a new definition may have changed data. One that has not can be taken back, whatever `on-fail` says. */

import { kindOf } from '../../../model/kinds/kinds.ts';
import type { Order } from '../../../model/status.ts';
import { updateOf } from '../../../model/updates/update-status.ts';
import { changeOf, definitionOn } from '../definition-on.ts';
import { neverBegan, type StampedAnswer } from '../order-result.ts';
import type { State } from '../state.ts';
import { putUpdate, type StoredUpdate } from './stored-update.ts';

const starting: readonly Order['action'][] = ['start', 'reload', 'migrate-from'];

/** The order counts from now on, because its answer may be lost with its node. */
export function noteNewStart(state: State, order: Order): void {
  const update = updateOf(state, order.instance);
  if (update?.starts === undefined || !isNewStart(state, update, order)) return;
  const agent = definitionOn(state, order.instance, order.node)?.agent;
  if (agent === undefined || kindOf(agent).setsAddresses) return;
  if (update.starts.every((id) => state.orders.has(id)))
    putUpdate(state, { ...update, starts: [...update.starts, order.id] });
}

/** Returns whether this start of a new definition has executed nothing, and no other one has either. */
export function noteStartAnswer(state: State, order: Order, answer: StampedAnswer): boolean {
  const update = updateOf(state, order.instance);
  const isUntouched = answer.data?.isUntouched ?? neverBegan(answer);
  if (update?.starts === undefined || !isUntouched) return false;
  const unreached = new Set([order.id]);
  for (const { id, after = [] } of state.orders.values()) {
    if (after.some((first) => unreached.has(first))) unreached.add(id);
  }
  const starts = update.starts.filter((id) => !unreached.has(id));
  if (starts.length < update.starts.length) putUpdate(state, { ...update, starts });
  return starts.length === 0 && isNewStart(state, update, order);
}

function isNewStart(
  state: State,
  { former }: StoredUpdate,
  { action, instance, node }: Order,
): boolean {
  if (!starting.includes(action)) return false;
  const old = definitionOn(state, instance, node, former);
  const next = definitionOn(state, instance, node);
  return old !== undefined && next !== undefined && changeOf(old, next) !== 'none';
}
