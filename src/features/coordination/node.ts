import type { FeatureNode } from '../../core/node/feature-node.ts';
import { ReportedAttribute } from '../../core/node/reported-attribute.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import type { NodeId } from '../../model/ids.ts';
import { CLIENT_PORT_LEVEL } from '../../model/levels.ts';
import { attributeOf } from '../../model/readiness/lacks.ts';
import type { MemberStatus } from '../../model/status.ts';
import {
  clientPortAttribute,
  clientPortProtocol,
  isClosedToAll,
  watchedPort,
} from './model/client-ports.ts';
import type { CoordinationMembers } from './model/coordination-status.ts';
import {
  type CoordinationGroupStatus,
  type CoordinationServer,
  type CoordinationServerList,
  coordinationServers,
  mayServe,
  serves,
} from './model/coordination-status.ts';
import type { CoordinationConfig, CoordinationMember } from './model.ts';
import type { CoordinationReport } from './problems.ts';
import { withMembers } from './state/server-list.ts';
import { coordination } from './state.ts';

export const featureNode: FeatureNode = {
  part: ({ attributes }) =>
    new ReportedAttribute(attributes, clientPortAttribute, (input) => {
      const news = clientPortProtocol.answerIn(input);
      return news && { value: attributeOf(news.items) };
    }),
  report({ state, raft, now, wallMs }) {
    const { voters } = raft.status(now).configuration;
    const plan = coordinationPlan(state, voters);
    if (plan === undefined) return {};
    const watching = watchingServers(state, voters);
    return { coordination: plannedReport(plan, watching, wallMs) };
  },
};

/** The servers that test each other's port for clients: those that serve, unless the configuration turns that off. */
export function watchingServers(
  state: ClusterState,
  voters: readonly NodeId[],
): readonly PlannedServer[] {
  const { options, coordination: config } = state.config ?? {};
  const isOff = options?.watchPorts === false || config?.watchPorts === false;
  if (isOff || state.level < CLIENT_PORT_LEVEL) return [];
  return (coordinationPlan(state, voters)?.servers ?? []).filter(
    ({ presence, server }) => presence === 'joined' && server !== undefined && serves(server),
  );
}

/** The coordination service as the cluster has decided it. */
export interface CoordinationPlan {
  readonly config: CoordinationConfig;
  /** Undefined: its first voters are not chosen yet. */
  readonly group: CoordinationGroupStatus | undefined;
  /** Undefined below feature level 11: then the servers follow the voters of the cluster directly. */
  readonly list: CoordinationServerList | undefined;
  /** The servers, in the order of their numbers. A node that was removed from the cluster is not among them. */
  readonly servers: readonly PlannedServer[];
}

export interface PlannedServer extends MemberStatus, Pick<CoordinationMember, 'votes' | 'leaves'> {
  /** The last report of its node. */
  readonly server: CoordinationServer | undefined;
}

/** Undefined: the cluster has no such service. `voters`: of the cluster. */
export function coordinationPlan(
  state: ClusterState,
  voters: readonly NodeId[],
): CoordinationPlan | undefined {
  const config = state.config?.coordination;
  if (config === undefined) return undefined;
  const { group, list, servers } = state.sections.of(coordination);
  const planned =
    list === undefined ? coordinationServers(config, state.members(), voters) : listed(list, state);
  return {
    config,
    group,
    list,
    servers: planned.map((member) => ({ ...member, server: servers.get(member.node) })),
  };
}

function listed(
  { wanted, leaving }: CoordinationServerList,
  state: ClusterState,
): readonly Omit<PlannedServer, 'server'>[] {
  return [...wanted, ...leaving.map((node) => ({ node, votes: false, leaves: true }))]
    .flatMap((server) => {
      const member = state.member(server.node);
      return member !== undefined && mayServe(member) ? [{ ...member, ...server }] : [];
    })
    .toSorted((a, b) => a.number - b.number);
}

/** A server counts as a voter while it is one in the group, whatever it is to become. */
function plannedReport(
  { config, group, list, servers }: CoordinationPlan,
  watching: readonly PlannedServer[],
  wallMs: number,
): CoordinationReport {
  const isClosed = (node: NodeId): boolean =>
    watching.some((it) => it.node === node) && isClosedToAll(node, watching);
  const voters = list?.voters;
  const absent = (voters ?? []).filter((voter) => !servers.some(({ node }) => node === voter));
  return {
    port: config.port,
    sinceMs: Math.max(group?.sinceMs ?? wallMs, list?.sinceMs ?? 0),
    servers: servers.map(({ node, votes, leaves, server }) => ({
      ...server,
      node,
      votes: voters?.includes(node) ?? votes,
      ...(leaves === true ? { leaves } : {}),
      ...(isClosed(node) ? { closedPort: watchedPort(config) } : {}),
    })),
    ...(absent.length === 0 ? {} : { absentVoters: absent }),
  };
}

/** Whether the cluster does not know yet what the leader of the group says about its members. */
export function changesList(state: ClusterState, members: CoordinationMembers): boolean {
  const { list } = state.sections.of(coordination);
  if (list === undefined) return false;
  const { leaving, voters, zxidBase } = withMembers(list, members);
  return (
    leaving.length !== list.leaving.length ||
    voters?.join() !== list.voters?.join() ||
    zxidBase !== list.zxidBase
  );
}
