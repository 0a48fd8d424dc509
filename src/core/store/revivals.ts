/** A unit that has ended in maintenance still belongs to its node, so a person can start it there again (docs/dev/adr/0158). */

import type { InstanceId, NodeId } from '../../model/ids.ts';
import { unitOf } from '../../model/kinds/kinds.ts';
import { ENDED_WITH_LEASE } from '../../model/lease/hiccup.ts';
import { isLeftAlone } from '../../model/lease/outside.ts';
import { BY_HAND_LEVEL } from '../../model/levels.ts';
import { record } from './event-log.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import type { State } from './state.ts';

/** No other node starts the instance while this holds: the assignment ends only after an order for this node, or with its lease. */
export function mayRevive(state: State, instance: InstanceId, node: NodeId): boolean {
  const key = instanceKey(instance, node);
  const { assignment, failed, blocked, outside } = state.instances.get(key) ?? {};
  if (assignment === undefined || failed === undefined || (blocked ?? outside)) return false;
  if (state.level < BY_HAND_LEVEL || state.disarmed || failed.reason === ENDED_WITH_LEASE)
    return false;
  const agent = state.runs.definitions.get(key)?.agent;
  return (
    agent !== undefined &&
    unitOf(agent) !== undefined &&
    state.members.get(node)?.presence === 'joined' &&
    isLeftAlone(state.config, instance, node) &&
    ![...state.orders.values(), ...state.interrupted].some((it) => keyOf(it) === key)
  );
}

/** The instance runs again, under the same assignment. Its end no longer counts as a failure. */
export function revive(state: State, instance: InstanceId, node: NodeId, atMs: number): void {
  const key = instanceKey(instance, node);
  const status = state.instances.get(key);
  if (status === undefined) return;
  state.failures = state.failures.filter(
    (it) => keyOf(it) !== key || it.atMs !== status.failed?.atMs,
  );
  state.instances.set(key, { ...status, failed: undefined, sinceMs: atMs });
  record(state, atMs, { kind: 'started-by-hand', instance, node });
}
