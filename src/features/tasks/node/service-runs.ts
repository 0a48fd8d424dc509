/** What happens to the run of a task when its service stops. */

import { cached } from '../../../base/cached.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type ResourceId, resourceId } from '../../../model/ids.ts';
import { hasLeft, servingNodes } from '../model/task-service.ts';
import { type TaskRunEnd, tasksById } from '../model.ts';

type Place = Pick<NodeContext, 'state' | 'self'>;

export const hasServices: (config: ClusterConfig) => boolean = cached(
  ({ tasks = [] }: ClusterConfig) => tasks.some(({ service }) => service !== undefined),
);

/** Whether the service of a task is leaving this node. */
export function isAbandoned(task: ResourceId, { state, self }: Place): boolean {
  const { config } = state;
  const { service } = tasksById(config).get(task) ?? {};
  return !!config && !!service && hasLeft(resourceId(service), self, config, state.facts());
}

/** A command that fails while a part of its service is down was interrupted by that. */
export function judgedEnd(task: ResourceId, end: TaskRunEnd, { state, self }: Place): TaskRunEnd {
  const { config } = state;
  const { service } = tasksById(config).get(task) ?? {};
  if (!config || !service || (end.outcome !== 'failed' && end.outcome !== 'interrupted'))
    return end;
  if (servingNodes(resourceId(service), config, state.facts()).includes(self)) return end;
  return { ...end, outcome: 'interrupted', reason: `${service} was stopped during the run` };
}
