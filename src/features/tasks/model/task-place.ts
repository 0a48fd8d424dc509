import { type InstanceId, instanceId, type ResourceId } from '../../../model/ids.ts';

/** The place of a task or part among the instances of resources. No resource can have this name. */
export function taskPlace(task: ResourceId, part: number | undefined): InstanceId {
  return instanceId(part === undefined ? `.task-${task}` : `.task-${task}+${part}`);
}
