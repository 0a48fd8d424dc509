import { sortedTexts } from '../../base/order.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { DEAD_COPIES_LEVEL } from '../../model/levels.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { isAlive, type NoticeType, type Order, type OrderAction } from '../../model/status.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import type { State } from './state.ts';

/** Actions of which the copies of a clone are notified. */
const notifiedActions: readonly OrderAction[] = ['start', 'stop', 'promote', 'demote'];

/** The nodes whose copies are notified before or after an order; undefined if the clone wants no notifications. */
export function listenersTo(
  state: State,
  order: Pick<Order, 'instance' | 'node' | 'action'>,
  type: NoticeType,
): readonly NodeId[] | undefined {
  const resource = primitiveOf(order.instance);
  const { former } = state.runs.get(keyOf(order)) ?? {};
  const isWanted = former?.shape?.notify ?? wantsNotices(state.config, resource);
  if (!notifiedActions.includes(order.action) || !isWanted) return undefined;
  const active = new Map<string, NodeId>();
  for (const [key, { instance, node, role, assignment, blocked, failed }] of state.instances) {
    if (primitiveOf(instance) !== resource || assignment === undefined) continue;
    if (!isAlive({ role, failed }) && state.level >= DEAD_COPIES_LEVEL) continue;
    if (role !== 'stopped' && blocked === undefined) active.set(key, node);
  }
  const own = instanceKey(order.instance, order.node);
  // A copy that has started is notified of that; one that has stopped gets no more notifications.
  if (type === 'post' && order.action === 'start') active.set(own, order.node);
  if (type === 'post' && order.action === 'stop') active.delete(own);
  const joined = [...active.values()].filter(
    (node) => state.members.get(node)?.presence === 'joined',
  );
  return sortedTexts(new Set(joined));
}

/** Computed once for each configuration, because that never changes. */
const known = new WeakMap<ClusterConfig, ReadonlySet<ResourceId>>();

function wantsNotices(config: ClusterConfig | undefined, resource: ResourceId): boolean {
  if (config === undefined) return false;
  const found =
    known.get(config) ??
    new Set(
      config.resources
        .filter((item) => item.kind === 'clone' && item.notify === true)
        .flatMap(primitivesOf)
        .map(({ id }) => id),
    );
  known.set(config, found);
  return found.has(resource);
}
