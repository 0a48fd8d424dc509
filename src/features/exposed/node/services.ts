import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { Floating } from '../../../model/health/health-checks.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { EXPOSED_LEVEL, FARM_PORT_LEVEL } from '../../../model/levels.ts';
import { works } from '../../../model/status.ts';
import { observersOf } from '../../health/node/targets.ts';
import { type WatchedServer, watchedServers } from '../model/watched-servers.ts';

/** A watched server that runs together with floating addresses, and that no order is changing. */
export interface Service {
  readonly server: WatchedServer;
  readonly holder: NodeId;
  /** Its addresses on that node. */
  readonly addresses: readonly string[];
  /** As in `PortFault`. */
  readonly run: number;
  /** The other nodes that ask it. */
  readonly observers: readonly NodeId[];
  /** Its ports are declared for clients, so one that no node has ever reached is a fault too. */
  readonly mustBeOpen: boolean;
}

export function servicesIn(state: ClusterState): readonly Service[] {
  const servers = watchedServers(state);
  if (servers.size === 0 || state.level < EXPOSED_LEVEL) return [];
  const { instances, orders } = state.facts();
  const changing = new Set(orders.map(({ instance, node }) => `${instance} ${node}`));
  const steady = instances.filter(
    (it) =>
      works(it) &&
      it.outside === undefined &&
      state.member(it.node)?.presence === 'joined' &&
      !changing.has(`${it.instance} ${it.node}`),
  );
  const copies = Map.groupBy(steady, ({ instance }) => primitiveOf(instance));
  const serviceAt = (server: WatchedServer, floating: readonly Floating[]): readonly Service[] => {
    const held = floating.flatMap(({ resource, address }) =>
      (copies.get(resource) ?? []).map((status) => ({ address, status })),
    );
    const copy = copies
      .get(server.primitive.id)
      ?.find(({ node }) => held.some((it) => it.status.node === node));
    if (copy === undefined) return [];
    const holder = copy.node;
    const here = held.filter(({ status }) => status.node === holder);
    const run = Math.max(copy.assignment ?? 0, ...here.map((it) => it.status.assignment ?? 0));
    const addresses = here.map(({ address }) => address);
    const mustBeOpen = server.declared !== undefined && state.level >= FARM_PORT_LEVEL;
    return [{ server, holder, addresses, run, observers: observersOf(state, holder), mustBeOpen }];
  };
  // Each address of a farm moves by itself, and so has its own holder and its own run.
  return [...servers.values()].flatMap((server) =>
    server.declared === undefined
      ? serviceAt(server, server.floating)
      : server.floating.flatMap((one) => serviceAt(server, [one])),
  );
}
