import type { StatusReport } from '../../api/requests.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { UserError } from '../user-error.ts';
import { poll } from './wait-until-settled.ts';

/** Waits until the newest request about the node has been proven; throws where it failed or takes longer. */
export async function waitUntilFenced(
  client: Pick<ControlClient, 'status'>,
  node: string,
  waitMs: number,
  report: (line: string) => void,
): Promise<void> {
  let reported = 0;
  const look = (status?: StatusReport) => {
    const request = status?.fencing?.status.requests.findLast((item) => item.node === node);
    for (const { number, device, action, end } of request?.tries ?? []) {
      if (end === undefined || number <= reported) continue;
      reported = number;
      report(`${device} (${action}): ${end.reason}`);
    }
    if (request?.phase === 'failed') {
      throw new UserError('unavailable', `${node} could not be fenced`, 'holdfast fence status');
    }
    return request?.phase === 'over' || request?.phase === 'void' || undefined;
  };
  await poll(client, waitMs, look, () => {
    const text = `it is not yet confirmed that ${node} is off`;
    return new UserError('timeout', text, 'holdfast fence status');
  });
}
