import type { StatusReport } from '../../../api/requests.ts';
import { UserError } from '../../../cli/user-error.ts';
import { poll } from '../../../cli/waiting/wait-until-settled.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { servingNodes } from '../problems.ts';

/** A new server must get all data in this time. */
const RELEASE_MS = 60_000;

/** Whether the other voters of the coordination service, or those of them that serve, are a majority. */
function hasMajorityWithout(status: StatusReport, node: string, among: 'serving' | 'all'): boolean {
  const { servers = [], absentVoters = [] } = status.coordination ?? {};
  const voters = servers.filter(({ votes }) => votes);
  if (!voters.some((server) => server.node === node)) return true;
  const counted = among === 'all' ? voters : servingNodes(status);
  const others = counted.filter((server) => server.votes && server.node !== node);
  return others.length * 2 > voters.length + absentVoters.length;
}

/**
 * Before a working node leaves for good: has the servers of the coordination service take it out of their group, while its
 * agent still keeps its server informed. Throws if they do not, and cannot continue without it.
 */
export async function releaseServer(
  client: Pick<ControlClient, 'status' | 'changeSection'>,
  before: StatusReport,
  node: string,
  report: (line: string) => void,
  waitMs: number = RELEASE_MS,
): Promise<void> {
  const isServer = (status: StatusReport): boolean =>
    status.coordination?.servers.some((server) => server.node === node) === true;
  if (!isServer(before)) return;
  try {
    const { index } = await client.changeSection('coordination', 'release', { node });
    report(`${node}: leaves the coordination service`);
    const isOut = (now?: StatusReport): true | undefined =>
      (now !== undefined && now.raft.appliedIndex >= index && !isServer(now)) || undefined;
    await poll(client, waitMs, isOut, () => notReleased(node, waitMs));
  } catch (error) {
    if (!(error instanceof UserError || error instanceof ClusterError)) throw error;
    if (!hasMajorityWithout(await client.status(), node, 'serving')) throw error;
  }
}

function notReleased(node: string, waitMs: number): UserError {
  return new UserError(
    'timeout',
    `${node} is not removed: the coordination service needs its vote, and has not taken it out within ${waitMs / 1000} s`,
    `holdfast status; start the other servers, or name other ones in coordination.nodes. Then repeat this command`,
  );
}

/** What the coordination service loses with a node that does not work any more; none: nothing. */
export function removalWarnings(status: StatusReport, node: string): readonly string[] {
  if (hasMajorityWithout(status, node, 'all')) return [];
  return [
    `the coordination service has no majority without ${node}, and may then need a restore. If ${node} can run again, ` +
      `start holdfast there, and remove it with --leave`,
  ];
}
