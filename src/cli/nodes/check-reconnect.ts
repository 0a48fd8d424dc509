/** A firewall that passes only established connections shows no effect until a node has to connect again. */

import type { HostWay } from '../../api/host-check-up.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { NodeId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import { openPort } from '../doctor/host-findings.ts';
import { checkUpOf } from '../upgrade/installed-package.ts';
import { UserError } from '../user-error.ts';

type Client = Pick<ControlClient, 'checkUp'>;

/** The new connections that a node has tried for `doctor`; undefined: it has not answered. */
type WaysOf = (node: NodeId) => Promise<readonly HostWay[] | undefined>;

interface ClosedPort {
  readonly text: string;
  readonly fix: string;
}

/** Refuses if one of these nodes could not join again after a restart of its agent. */
export async function checkReconnect(
  client: Client,
  status: StatusReport,
  nodes: readonly NodeId[],
): Promise<void> {
  const closed = await closedPort(client, status, nodes);
  if (closed === undefined) return;
  throw new UserError('unsafe', `not possible now: ${closed.text}`, closed.fix);
}

/** Why one of these nodes could not join again, with the remedy; undefined: all could. */
export async function reconnectObstacle(
  client: Client,
  status: StatusReport,
  nodes: readonly NodeId[],
): Promise<string | undefined> {
  const closed = await closedPort(client, status, nodes);
  return closed && `${closed.text}; ${closed.fix}`;
}

/** Takes a few seconds. A node that does not answer is no obstacle. */
async function closedPort(
  client: Client,
  status: StatusReport,
  nodes: readonly NodeId[],
): Promise<ClosedPort | undefined> {
  const asked = new Map<NodeId, ReturnType<WaysOf>>();
  const waysOf: WaysOf = (node) => {
    const ways = asked.get(node) ?? checkUpOf(client, node).then((host) => host?.ways);
    asked.set(node, ways);
    return ways;
  };
  const found = await Promise.all(
    nodes.map((node) => closedFor(node, partnersOf(status, node), waysOf)),
  );
  return found.find((closed) => closed !== undefined);
}

/** One connection is enough, on any path and from either end: both nodes call, and leadership moves to a voter that has one. */
async function closedFor(
  node: NodeId,
  partners: readonly NodeId[],
  waysOf: WaysOf,
): Promise<ClosedPort | undefined> {
  if (partners.length === 0) return undefined;
  const calls = (await waysOf(node))?.filter(({ peer }) => partners.includes(peer)) ?? [];
  const closed = calls.find(({ stream }) => stream === 'silent' || stream === 'refused');
  if (closed === undefined || calls.some(isOpen)) return undefined;
  const mayCall = (ways: readonly HostWay[] | undefined): boolean =>
    ways === undefined || ways.some((way) => way.peer === node && isOpen(way));
  if ((await Promise.all(partners.map(waysOf))).some(mayCall)) return undefined;
  const names = listText(partners);
  return {
    text: `${node} could not join again, because TCP port ${closed.port} is closed for new connections between it and ${names}`,
    fix: openPort('tcp', closed.port, listText([node, ...partners])),
  };
}

function isOpen({ stream }: HostWay): boolean {
  return stream === 'open';
}

/** The other voters, without witnesses if possible, because leadership does not stay there. For the only voter: all others. */
function partnersOf({ facts, raft, nodes }: StatusReport, self: NodeId): readonly NodeId[] {
  const others = facts.members
    .filter(({ node, presence }) => node !== self && presence === 'joined')
    .map(({ node }) => node);
  const voters = others.filter((node) => raft.voters.includes(node));
  const leaders = voters.filter((node) => nodes[node]?.role !== 'witness');
  return [leaders, voters].find(({ length }) => length > 0) ?? others;
}
