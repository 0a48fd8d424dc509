import type { NodeId } from '../../../model/ids.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { StateView } from '../../../sections/state-view.ts';
import {
  type CoordinationGroupStatus,
  type CoordinationServer,
  type CoordinationServerList,
  coordinationServers,
  mayServe,
} from '../model/coordination-status.ts';
import type { CoordinationConfig, CoordinationMember } from '../model.ts';
import { coordination } from '../state.ts';

/** The coordination service as the cluster has decided it. */
export interface CoordinationPlan {
  readonly config: CoordinationConfig;
  /** Undefined: its first voters are not chosen yet. */
  readonly group: CoordinationGroupStatus | undefined;
  /** Undefined below feature level 11: then the servers follow the voters of the cluster directly. */
  readonly list: CoordinationServerList | undefined;
  /** In the order of their numbers. A node that was removed from the cluster is not among them. */
  readonly servers: readonly PlannedServer[];
}

interface PlannedServer extends MemberStatus, Pick<CoordinationMember, 'votes' | 'leaves'> {
  /** The last report of its node. */
  readonly server: CoordinationServer | undefined;
}

/** Undefined: the cluster has no such service. `voters`: of the cluster. */
export function coordinationPlan(
  state: StateView,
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
  state: StateView,
): readonly Omit<PlannedServer, 'server'>[] {
  return [...wanted, ...leaving.map((node) => ({ node, votes: false, leaves: true }))]
    .flatMap((server) => {
      const member = state.member(server.node);
      return member !== undefined && mayServe(member) ? [{ ...member, ...server }] : [];
    })
    .toSorted((a, b) => a.number - b.number);
}
