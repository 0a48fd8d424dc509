import type { ClusterConfig } from '../../model/config.ts';
import { isExclusive, primitiveOf } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { hasMaintenance, isInMaintenance } from '../../model/lease/outside.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { keyOf } from './instance-key.ts';
import { hasOrder, isWorking } from './outside.ts';
import type { State } from './state.ts';

const LAST_PROBES_LEVEL = 25;

/**
 * A person may have started a service since its last probe in maintenance. So the end forgets where it was stopped, and its next
 * start waits for new probes. A disarmed cluster gets those from A3.
 */
export function probeAfterMaintenance(state: State, before: ClusterConfig | undefined): void {
  const { config, level, disarmed, instances } = state;
  if (level < LAST_PROBES_LEVEL || disarmed !== undefined || config === undefined) return;
  if (before === undefined || !hasMaintenance(before)) return;
  const maintained = [...instances.values()].filter(
    ({ instance, node }) => isExclusive(instance) && isInMaintenance(before, instance, node),
  );
  const ended = new Set(
    maintained.flatMap(({ instance, node }) =>
      isInMaintenance(config, instance, node) ? [] : [instance],
    ),
  );
  for (const status of maintained.filter(({ instance }) => ended.has(instance))) {
    const { instance, node, role, assignment, failed } = status;
    const agent = primitiveById(config, primitiveOf(instance))?.agent;
    if (agent === undefined || kindOf(agent).seesOnlyOwn || !isWorking(state, node)) continue;
    const isStopped = role === 'stopped' && assignment === undefined && failed === undefined;
    if (isStopped && !hasOrder(state, instance, node)) instances.delete(keyOf(status));
  }
}
