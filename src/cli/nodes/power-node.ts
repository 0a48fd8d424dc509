import type { PowerAction } from '../../api/host-questions.ts';
import { problemsOf } from '../../api/problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { nodeId } from '../../model/ids.ts';
import { type Asked, guarded, withoutNode } from '../changes/guarded.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { upgradeObstacle } from '../upgrade/upgrade-plan.ts';
import { UserError } from '../user-error.ts';
import { waitUntil } from '../waiting/wait-until-settled.ts';

type Client = Pick<ControlClient, 'status' | 'state' | 'ask'>;

export interface PowerWork {
  readonly node: string;
  readonly action: PowerAction;
  readonly isStopAllowed: boolean;
  readonly waitMs: number;
  readonly report: (line: string) => void;
}

/** Refuses while the cluster could not do without the node, as in a loop over all nodes while the one before is not back. */
export function checkPower(status: StatusReport, node: string, action: PowerAction): void {
  const obstacle = powerObstacle(status, node, action);
  if (obstacle !== undefined)
    throw new UserError('unsafe', `not possible now: ${obstacle}`, 'holdfast status');
}

/** The problems of the node itself do not count: it may be rebooted because of them. Throws if it is not another node that is online. */
export function powerObstacle(
  status: StatusReport,
  node: string,
  action: PowerAction,
): string | undefined {
  checkKnown('node', node, nodeNames(status));
  const member = status.facts.members.find((item) => item.node === node);
  if (member?.presence !== 'joined') {
    const message = `${node} is not online (${member?.presence})`;
    throw new UserError('unsafe', message, `holdfast status ${node}`);
  }
  if (node === status.self) {
    const message = `${node} is this node: the command would end with it`;
    const here = action === 'leave' ? 'holdfast leave --wait' : `systemctl ${action}`;
    throw new UserError('unsafe', message, `run it on another node, or here: ${here}`);
  }
  const going = status.leaving?.[0];
  const problems = problemsOf(status).filter(({ about }) => about !== node);
  if (going !== undefined) return `${going} is still shutting down`;
  return (
    upgradeObstacle(status, problems, nodeId(node)) ??
    (action === 'reboot' ? leftObstacle(status) : undefined)
  );
}

/** A node that has left may be in the middle of its own reboot. */
function leftObstacle({ facts }: StatusReport): string | undefined {
  const left = facts.members.find(({ presence }) => presence === 'left')?.node;
  if (left === undefined) return undefined;
  return `${left} has left the cluster: start it with "systemctl start holdfast" there, or remove it with "holdfast node remove ${left}"`;
}

export function powerAsked({
  node,
  action,
  isStopAllowed,
}: Pick<PowerWork, 'node' | 'action' | 'isStopAllowed'>): Asked {
  const stop = isStopAllowed ? undefined : withoutNode(node, 'off');
  return { what: `node ${action} ${node}`, stop, anyway: 'add --allow-stop' };
}

/**
 * Has a node leave, reboot or switch itself off, and waits until that is done and the cluster is at rest; after a reboot,
 * until the node is back.
 */
export async function powerNode(client: Client, work: PowerWork): Promise<StatusReport> {
  const { node, action, waitMs, report } = work;
  const endsAt = performance.now() + waitMs;
  const before = memberOf(await client.status(), node);
  const hasLeft = (status: StatusReport): boolean => {
    const member = memberOf(status, node);
    return member?.presence !== 'joined' || member.incarnation !== before?.incarnation;
  };
  await guarded(client, powerAsked(work), async () => {
    // Another node may have failed or begun to leave since the first check.
    checkPower(await client.status(), node, action);
    await client.ask('power', { node, action });
    report(`${node}: its resources move away`);
    const hasBegun = (status: StatusReport): boolean =>
      hasLeft(status) || status.leaving?.includes(nodeId(node)) === true;
    await waitUntil(client, endsAt - performance.now(), hasBegun);
  });
  const left = await waitUntil(client, endsAt - performance.now(), hasLeft);
  if (memberOf(left, node)?.presence === 'lost') {
    throw new UserError(
      'unavailable',
      `${node} was lost while it was shutting down`,
      `holdfast status ${node}`,
    );
  }
  report(`${node}: has left the cluster`);
  const isDone = (status: StatusReport): boolean =>
    status.settled && (action !== 'reboot' || memberOf(status, node)?.presence === 'joined');
  return waitUntil(client, endsAt - performance.now(), isDone);
}

function memberOf(
  { facts }: StatusReport,
  node: string,
): StatusReport['facts']['members'][number] | undefined {
  return facts.members.find((item) => item.node === node);
}
