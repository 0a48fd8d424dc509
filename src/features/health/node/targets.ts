import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { HealthCheck } from '../../../model/health/health-checks.ts';
import type { Vantage } from '../../../model/health/health-status.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { runNumberOf } from '../../../model/lease/released.ts';
import { missingConnections } from '../../../model/network/connections.ts';
import { promotedMaxOf } from '../../../model/resources/resources.ts';
import { type InstanceStatus, works } from '../../../model/status.ts';
import { drainingNodes } from '../../handover/state.ts';

/** Number of other nodes that ask a service. */
const OBSERVERS = 3;

/** A server that a node asks. */
export interface Target {
  readonly server: InstanceStatus & { readonly assignment: number };
  readonly vantage: Vantage;
  readonly address: string;
  /** As in `SightingNews`. */
  readonly run: number;
  /** Clients do not depend on this server: it is a standby, a replica, or one of several copies. */
  readonly isCopy: boolean;
}

/** The servers of a check that run, and that no order is changing. */
export interface Placement {
  /** Each as its own node asks it. */
  readonly servers: readonly Target[];
  /** The one that has the floating address. */
  readonly holder: Target | undefined;
  /** The other nodes that ask it. */
  readonly observers: readonly NodeId[];
}

export function placementOf(check: HealthCheck, state: ClusterState): Placement {
  const { floating, ownAddress } = check;
  const changing = [check.server, floating?.resource ?? check.server]
    .flatMap((id) => state.rowsOf(id).orders)
    .filter(({ action }) => action !== 'probe');
  const running = (id: ResourceId): readonly Target['server'][] =>
    state
      .rowsOf(id)
      .instances.filter((it) => works(it) && state.member(it.node)?.presence === 'joined')
      .map((status) => ({ ...status, assignment: runNumberOf(status) }))
      .filter(
        (status): status is Target['server'] =>
          status.assignment !== undefined && !changing.some(({ node }) => node === status.node),
      );
  const [address] = floating === undefined ? [] : running(floating.resource);
  // Several copies on one node share its ports, so one of them stands for all.
  const byNode = new Map(running(check.server).map((server) => [server.node, server]));
  const servers = [...byNode.values()].flatMap((server): readonly Target[] => {
    if (floating !== undefined && address?.node === server.node) {
      const run = Math.max(server.assignment, address.assignment);
      return [{ server, vantage: 'owner', address: floating.address, run, isCopy: false }];
    }
    if (floating !== undefined && check.runs === 'once') return [];
    const isPrimary =
      floating === undefined &&
      server.role === 'promoted' &&
      promotedMaxOf(state.config, check.server) === 1;
    const isCopy = check.runs !== 'once' && !isPrimary;
    return [{ server, vantage: 'own', address: ownAddress, run: server.assignment, isCopy }];
  });
  const holder = servers.find(({ vantage }) => vantage === 'owner');
  // A missing carrier at either end explains a failure, and has a rule of its own.
  const hasCarrier = (node: NodeId): boolean =>
    !missingConnections(state.member(node)?.attributes).some(({ resources }) =>
      resources?.some((id) => id === floating?.resource),
    );
  const isObserved = holder !== undefined && check.isRemote && hasCarrier(holder.server.node);
  const near = isObserved ? observersOf(state, holder.server.node).filter(hasCarrier) : [];
  // A node that drains would ask its own server.
  const draining = drainingNodes(state, floating?.resource);
  return { servers, holder, observers: near.filter((node) => !draining.includes(node)) };
}

/** The members that can run resources. A witness may be in another network, and may not know the configuration. */
export function workersOf(state: ClusterState): readonly NodeId[] {
  return state
    .members()
    .filter(
      ({ node, presence }) =>
        presence === 'joined' && state.config?.nodes[node]?.role !== 'witness',
    )
    .map(({ node }) => node);
}

/** The nodes that follow the holder by name, those of its site first. So the work is spread over a large cluster. */
export function observersOf(state: ClusterState, holder: NodeId): readonly NodeId[] {
  const workers = workersOf(state);
  const at = workers.indexOf(holder);
  const siteOf = (node: NodeId): string | undefined => state.config?.nodes[node]?.attributes.site;
  const isFar = (node: NodeId): number => Number(siteOf(node) !== siteOf(holder));
  return [...workers.slice(at + 1), ...workers.slice(0, Math.max(at, 0))]
    .toSorted((a, b) => isFar(a) - isFar(b))
    .slice(0, OBSERVERS);
}
