import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../../api/requests.ts';
import type { SettledChange } from '../../../cli/feature-commands.ts';
import { UserError } from '../../../cli/user-error.ts';
import { POLL_MS, poll } from '../../../cli/waiting/wait-until-settled.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { listText } from '../../../model/reason-text.ts';
import { servingNodes } from '../problems.ts';

/** A service that was switched on this recently is starting, and not broken. */
const STARTING_MS = 60_000;

/**
 * Waits until programs on this node can use the coordination service, unless it was broken before the change. Rejects
 * with `timeout` and the servers that are missing.
 */
export async function waitForCoordination(
  client: Pick<ControlClient, 'status'>,
  { before, status, isFile, endsAt, waitMs }: SettledChange,
): Promise<void> {
  const { coordination, facts, wallMs, self } = status;
  if (coordination === undefined || facts.halt !== undefined) return;
  const isNew = before.coordination === undefined || before.facts.halt !== undefined;
  const isStarting = isFile && wallMs - coordination.sinceMs < STARTING_MS;
  if (!isNew && !isStarting && !isUsable(before)) return;
  const late = (what: string, node: string): UserError =>
    new UserError(
      'timeout',
      `not finished within ${waitMs / 1000} s: the coordination service ${what}`,
      `on ${node}: journalctl -u holdfast-coordination -e`,
    );
  await poll(
    client,
    endsAt - performance.now(),
    (now) => (now !== undefined && isUsable(now)) || undefined,
    (now = status) => {
      const serving = servingNodes(now);
      const away = (now.coordination?.servers ?? []).filter((server) => !serving.includes(server));
      const why = away[0]?.reason === undefined ? '' : ` (${away[0].reason})`;
      const names = listText(away.map(({ node }) => node));
      return late(`does not serve clients on ${names}${why}`, away[0]?.node ?? self);
    },
  );
  // The reports of the servers do not say whether they have taken a new port yet.
  const { port, servers } = coordination;
  if (isNew || before.coordination?.port === port || servers.every((it) => it.node !== self))
    return;
  while (!(await accepts(port))) {
    if (performance.now() >= endsAt) throw late(`does not listen on port ${port}`, self);
    await pause(POLL_MS);
  }
}

/** A majority of its voters serves clients, and so does the server of this node if it has one. */
function isUsable(status: StatusReport): boolean {
  if (status.coordination === undefined) return true;
  const { servers } = status.coordination;
  const serving = servingNodes(status);
  const votes = (list: typeof servers): number => list.filter((server) => server.votes).length;
  const own = servers.find(({ node }) => node === status.self);
  return votes(serving) * 2 > votes(servers) && (own === undefined || serving.includes(own));
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port }, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });
}
