import type { FeatureStatus } from '../../api/feature-status.ts';
import { quorumState } from '../../api/quorum.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import type { NodeId } from '../../model/ids.ts';
import { counted, listText } from '../../model/reason-text.ts';
import {
  type CoordinationServer,
  DAMAGED,
  NO_DATA,
  NO_DATA_REMEDY,
  NO_LEADER,
  OTHER_HISTORY,
  serves,
} from './model/coordination-status.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: the cluster has no coordination service. */
    readonly coordination?: CoordinationReport;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly coordination: CoordinationProblemCode;
  }
}

/** A server that is to run the coordination service. */
export interface CoordinationServerReport extends Partial<CoordinationServer> {
  readonly node: NodeId;
  readonly votes: boolean;
  /** The server runs only until the others have taken it out of their group. */
  readonly leaves?: boolean;
  /** Its port for clients, if no other server can connect to it. */
  readonly closedPort?: number;
}

/** The coordination service, as its nodes have last reported. */
export interface CoordinationReport {
  readonly port: number;
  /** When it was switched on, or last got other servers; wall clock. */
  readonly sinceMs: number;
  readonly servers: readonly CoordinationServerReport[];
  /** Voters of the group that cannot run a server, because they are no longer nodes of the cluster. */
  readonly absentVoters?: readonly NodeId[];
}

type CoordinationProblemCode =
  | 'coordination-down'
  | 'coordination-port'
  | 'coordination-server'
  | 'coordination-servers';

export const featureStatus: FeatureStatus<CoordinationProblemCode> = {
  rank: 1,
  problems: (status) => [...coordinationProblems(status), ...closedPortProblems(status)],
  meanings: {
    'coordination-down': 'too few nodes run the coordination service, so it serves no clients.',
    'coordination-port':
      'a server of the coordination service runs, but the other servers cannot connect to its port for clients.',
    'coordination-server': 'a node does not run the coordination service as it should.',
    'coordination-servers':
      'the coordination service runs on one or two nodes, and stops if one fails.',
  },
  line: coordinationText,
};

/** Servers of the coordination service that serve no clients, and whether the others are a majority. */
export function coordinationProblems(status: StatusReport): readonly StatusProblem[] {
  const { coordination } = status;
  if (coordination === undefined) return [];
  const { servers, absentVoters = [] } = coordination;
  const away = servers.filter((server) => isAway(server, status));
  const voters = servers.filter(({ votes }) => votes);
  const count = voters.length + absentVoters.length;
  const needed = Math.floor(count / 2) + 1;
  const present = voters.filter((server) => !away.includes(server)).length;
  const lost = count === 0 ? undefined : lostProblem(voters, absentVoters, needed);
  if (lost !== undefined && servingNodes(status).length === 0) return [lost];
  // Without a leader a new server has no data either: the cause is with the voters.
  const first = away.find(({ votes }) => votes) ?? away[0];
  if (first === undefined) return evenProblem(servers.filter(({ leaves }) => leaves !== true));
  if (present < needed) {
    const text = 'the coordination service does not serve clients: ';
    const stopped = away.filter((server) => server.votes && !onlyWaits(server, status));
    const running = voters.length - stopped.length;
    const missing = listText([...stopped.map(({ node }) => node), ...absentVoters]);
    const why =
      running < needed
        ? `it runs on ${running} of ${counted(count, 'voting node', 'voting nodes')} and needs ${needed} (not on ${missing})`
        : `${running} of its servers run, but have no leader. Does a firewall block the traffic between them?`;
    const next = remedyOf(running < needed ? (stopped[0] ?? first) : first);
    return [problem('critical', 'coordination-down', undefined, `${text}${why}`, next)];
  }
  const rest =
    present === needed ? 'it stops if one more node fails' : 'the other nodes continue without it';
  const why = first.reason === undefined ? '' : ` (${first.reason})`;
  const text = `the coordination service does not serve clients on ${listText(away.map(({ node }) => node))}${why}: ${rest}`;
  return [problem('warning', 'coordination-server', first.node, text, remedyOf(first))];
}

function closedPortProblems({ coordination }: StatusReport): readonly StatusProblem[] {
  const closed = coordination?.servers.filter(({ closedPort }) => closedPort !== undefined) ?? [];
  const [first] = closed;
  if (first === undefined) return [];
  const text = `the coordination service runs on ${listText(closed.map(({ node }) => node))}, but other nodes cannot connect to TCP port ${first.closedPort} there: check the firewall. If only clients may reach that port, add \`watch-ports: false\` under \`coordination:\` in the configuration`;
  const next = `on ${first.node}: nft list ruleset`;
  return [problem('warning', 'coordination-port', first.node, text, next)];
}

function remedyOf({ node, reason }: CoordinationServerReport): string {
  if (reason === OTHER_HISTORY) return `on ${node}: systemctl restart holdfast-coordination`;
  return `on ${node}: journalctl -u holdfast-coordination -e`;
}

/** Whether a server works, and lacks only a leader. Former versions report no reason for that. */
function onlyWaits(server: CoordinationServerReport, status: StatusReport): boolean {
  const { state, reason = NO_LEADER } = server;
  return state === 'waits' && reason === NO_LEADER && !isLost(server.node, status);
}

function isLost(node: NodeId, { facts }: StatusReport): boolean {
  const presence = facts.members.find((member) => member.node === node)?.presence;
  return presence === 'lost' || presence === 'down';
}

/** No start of a server brings the service back. */
function lostProblem(
  voters: readonly CoordinationServerReport[],
  absent: readonly NodeId[],
  needed: number,
): StatusProblem | undefined {
  const down = (why: string, next: string): StatusProblem => {
    const text = `the coordination service does not serve clients: ${why}`;
    return problem('critical', 'coordination-down', undefined, text, next);
  };
  const kept = voters.find(({ reason }) => reason !== NO_DATA && reason !== DAMAGED);
  if (kept === undefined) {
    const why =
      voters.length === 0
        ? `its data was on ${listText(absent)}, which the cluster no longer has`
        : 'no server has its data (deleted or damaged, or is the data disk not mounted?)';
    return down(why, NO_DATA_REMEDY);
  }
  const damaged = voters.filter(({ reason }) => reason === DAMAGED).map(({ node }) => node);
  // Each of two voters has all that is committed, so one repairs the other.
  const isPair = voters.length === 2 && absent.length === 0;
  if (isPair || voters.length - damaged.length >= needed) return undefined;
  return down(
    voters.length < needed
      ? `it has no majority without ${listText(absent)}, which the cluster no longer has`
      : `it has no majority, because the log is damaged or missing on ${listText(damaged)}`,
    `on ${kept.node}: holdfast backup create FILE, then holdfast backup restore FILE --tree`,
  );
}

function evenProblem({ length }: readonly CoordinationServerReport[]): readonly StatusProblem[] {
  if (length > 2) return [];
  const text = `the coordination service runs on ${counted(length, 'node', 'nodes')}: it stops if one of them fails`;
  const next = 'holdfast help coordination';
  return [problem('note', 'coordination-servers', undefined, text, next)];
}

/** The servers that serve clients, as far as this node knows. */
export function servingNodes(status: StatusReport): readonly CoordinationServerReport[] {
  return (status.coordination?.servers ?? []).filter(
    (server) => server.state !== undefined && !isAway(server, status),
  );
}

/** Each node reports its server within this time. */
const FIRST_REPORT_MS = 60_000;

/** The last report of a lost node no longer counts. */
function isAway({ node, state }: CoordinationServerReport, status: StatusReport): boolean {
  const { facts, wallMs, coordination } = status;
  if (isLost(node, status)) return true;
  const member = facts.members.find((item) => item.node === node);
  if (state !== undefined) return !serves({ state });
  return wallMs - Math.max(member?.sinceMs ?? 0, coordination?.sinceMs ?? wallMs) > FIRST_REPORT_MS;
}

/** Undefined: the cluster has no coordination service. */
export function coordinationText(status: StatusReport): string | undefined {
  if (status.coordination === undefined) return undefined;
  const { port, servers } = status.coordination;
  // The servers report through the log of the cluster.
  if (quorumState(status) === 'lost')
    return `coordination service: unknown without a quorum, port ${port}`;
  const serving = servingNodes(status);
  const leader = serving.find(({ state }) => state === 'leads')?.node;
  const led = leader === undefined ? 'no leader' : `leader ${leader}`;
  return `coordination service: ${serving.length} of ${counted(servers.length, 'node', 'nodes')}, ${led}, port ${port}`;
}
