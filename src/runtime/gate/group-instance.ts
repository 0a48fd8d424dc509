import { type InstanceId, instanceId } from '../../model/ids.ts';

/** The end of the control group of an operation and its processes: `INSTANCE/start-12`. */
const cellPattern = /\/([^/]+)\/(?:start|stop|monitor|promote|demote|reload|migrate-from)-\d[^/]*$/;

/** The instance to which the processes of a control group belong, by its path; undefined: to none. */
export function instanceOfGroup(path: string): InstanceId | undefined {
  const name = cellPattern.exec(path)?.[1];
  return name === undefined ? undefined : instanceId(name);
}
