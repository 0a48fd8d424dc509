/* Only entries below `RELEASE_LEVEL` reach this code. It must give the same state as the releases of those levels. */

import type { ClusterConfig } from '../../../model/config.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { hasMaintenance, isInMaintenance } from '../../../model/lease/outside.ts';
import {
  LAST_PROBES_LEVEL,
  MAINTENANCE_LEVEL,
  RELEASE_LEVEL,
  REPLACED_LEVEL,
} from '../../../model/levels.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { type InstanceStatus, works } from '../../../model/status.ts';
import { isWorking } from '../adoption-verdicts.ts';
import { keyOf } from '../instance-key.ts';
import { hasOrder } from '../outside.ts';
import type { State } from '../state.ts';
import { isReplica } from './former-restoration.ts';

/**
 * A person may have started a service since its last probe in maintenance. So the end forgets where it was stopped, and its next
 * start waits for new probes. A disarmed cluster gets those from A3.
 */
export function probeAfterMaintenance(state: State, before: ClusterConfig | undefined): void {
  const { config, level, disarmed, instances } = state;
  if (level < LAST_PROBES_LEVEL || disarmed !== undefined || config === undefined) return;
  if (before === undefined || !hasMaintenance(before)) return;
  const singles = [...instances.values()].filter(({ instance }) => isExclusive(instance));
  const wasIn = ({ instance, node }: InstanceStatus): boolean =>
    isInMaintenance(before, instance, node);
  const ends = singles.filter((it) => wasIn(it) && !isInMaintenance(config, it.instance, it.node));
  const ended = new Set(ends.map(({ instance }) => instance));
  // What ran on a node in maintenance may have been moved to any other one.
  const movable = new Set(ends.flatMap((it) => (it.role === 'stopped' ? [] : [it.instance])));
  const doubted = singles.filter(
    (it) => movable.has(it.instance) || (ended.has(it.instance) && wasIn(it)),
  );
  forgetStopped(state, doubted);
}

/**
 * A person may have started or promoted elsewhere what this node is about to restore, also on a node that is not in maintenance.
 * @param only the instance that was interrupted, if the node has stayed a member
 */
export function probeBeforeRestoring(state: State, node: NodeId, only?: InstanceId): void {
  if (state.level >= RELEASE_LEVEL) return;
  if (state.level < (only === undefined ? MAINTENANCE_LEVEL : REPLACED_LEVEL)) return;
  const own = state.interrupted.filter(
    (it) => it.node === node && (only ?? it.instance) === it.instance && !isReplica(state, it),
  );
  if (own.length === 0) return;
  const ids = new Set(own.map(({ instance }) => primitiveOf(instance)));
  const started = new Set(own.flatMap((it) => (it.isPromoted ? [] : it.instance)));
  const others = [...state.instances.values()].filter((it) => ids.has(primitiveOf(it.instance)));
  forgetStopped(
    state,
    others.filter(({ instance }) => isExclusive(instance) || started.has(instance)),
  );
  for (const copy of others.filter((it) => !isExclusive(it.instance) && works(it))) {
    const isIdle = isWorking(state, copy.node) && !hasOrder(state, copy.instance, copy.node);
    if (isIdle && copy.assignment !== undefined)
      state.instances.set(keyOf(copy), { ...copy, lookAgain: true });
  }
}

function forgetStopped(state: State, doubted: readonly InstanceStatus[]): void {
  const { config, instances } = state;
  for (const status of doubted) {
    const { instance, node, role, assignment, failed } = status;
    const agent = primitiveById(config, primitiveOf(instance))?.agent;
    if (agent === undefined || kindOf(agent).seesOnlyOwn || !isWorking(state, node)) continue;
    const isStopped = role === 'stopped' && assignment === undefined && failed === undefined;
    if (isStopped && !hasOrder(state, instance, node)) instances.delete(keyOf(status));
  }
}
