import { primitiveOf } from '../../model/ids.ts';
import { OVERTAKEN_START_LEVEL } from '../../model/levels.ts';
import { influencesOf } from '../../model/runs/neighbours.ts';
import type { InstanceStatus } from '../../model/status.ts';
import type { State } from './state.ts';

/**
 * The status after a start. A recovery does not wait for a start, so something that the instance needs may have been restarted
 * in the meantime. The scheduler decides whether that matters.
 */
export function withOvertaking(state: State, status: InstanceStatus): InstanceStatus {
  const { config, level, instances, nextOrder } = state;
  const { instance, assignment } = status;
  if (config === undefined || assignment === undefined || level < OVERTAKEN_START_LEVEL)
    return status;
  const id = primitiveOf(instance);
  const isOvertaken = (influencesOf(config).prerequisites.get(id) ?? [])
    .filter((needed) => needed !== id)
    .some((needed) => instances.of(needed).some((it) => (it.assignment ?? 0) > assignment));
  return isOvertaken ? { ...status, startedAfterOrder: nextOrder - 1 } : status;
}
