import type { StatusReport } from '../../../api/requests.ts';
import { seenStatus } from '../../../api/view/seen-status.ts';
import type { PortAround } from '../../../daemon/port.ts';
import { instanceId, primitiveOf } from '../../../model/ids.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import { isRunning, type RunMark } from '../host/run-marks.ts';

/** The status with the emergency runs as the host has them now. The agent monitors none of them, and would call them stopped. */
export async function withEmergencyRuns(
  status: StatusReport,
  marks: readonly RunMark[],
  { self: node, resources }: PortAround,
): Promise<StatusReport> {
  const devices = await resources.devices().catch(() => []);
  const running = await Promise.all(marks.map((mark) => isRunning(mark, devices)));
  const { facts } = seenStatus(status);
  const known = facts.instances.filter((it) => it.node === node);
  const found = marks.map(
    ({ resource, sinceMs }, at): InstanceStatus => ({
      instance:
        known.find((it) => primitiveOf(it.instance) === resource)?.instance ?? instanceId(resource),
      node,
      role: running[at] ? 'started' : 'stopped',
      assignment: undefined,
      failed: undefined,
      blocked: undefined,
      sinceMs: running[at] ? sinceMs : 0,
    }),
  );
  const others = known.filter(({ instance }) => found.every((it) => it.instance !== instance));
  return {
    ...status,
    own: {
      instances: [...others, ...found],
      orders: facts.orders.filter((it) => it.node === node),
    },
    emergencyRuns: marks.map(({ service, resource }, at) => ({
      service,
      resource,
      isRunning: running[at] === true,
    })),
  };
}
