import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { readAddressList } from '../../model/network/address-list.ts';
import { readAddressPort } from '../../model/network/address-port.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { TablePeer, TablePeers } from './core/shared-table.ts';
import { addressName, type FarmConfig, farmAddresses } from './model.ts';
import type { FarmReport } from './problems.ts';
import { farms } from './state.ts';

export const featureNode: FeatureNode = {
  report: ({ state }) => (state.config?.farms === undefined ? {} : { farms: farmReports(state) }),
};

/** The load balancer farms, each with the last reports of its balancers. */
export function farmReports({ config, sections }: ClusterState): readonly FarmReport[] {
  const { farms: configured = [] } = config ?? {};
  if (configured.length === 0) return [];
  const balancers = [...sections.of(farms).values()];
  return configured.map((farm) => ({
    name: farm.name,
    addresses: farmAddresses(farm).flatMap(({ host }) => {
      const resource =
        farm.ownAddresses === false ? resourceWith(host, config) : addressName(farm.name, { host });
      return resource === undefined ? [] : [{ address: host, resource }];
    }),
    named: farm.to.filter((target) => readAddressPort(target) !== undefined),
    balancers: balancers.filter((balancer) => balancer.farm === farm.name),
  }));
}

/** Undefined: the cluster does not set this address. */
function resourceWith(host: string, config: ClusterConfig | undefined): string | undefined {
  return (config === undefined ? [] : allPrimitives(config)).find(({ agent, parameters }) => {
    const list = kindOf(agent).setsAddresses ? readAddressList(parameters.ip ?? '') : [];
    return typeof list !== 'string' && list.some((it) => it.toLowerCase().split('/')[0] === host);
  })?.id;
}

/** The nodes with which the balancer on `self` shares its clients; undefined: the farm has no table of them. */
export function tablePeers(
  state: ClusterState,
  { name, on, sticky }: FarmConfig,
  self: string,
): TablePeers | undefined {
  if (sticky !== 'address') return undefined;
  const reports = [...state.sections.of(farms).values()].filter(({ farm }) => farm === name);
  const peers = state.members().flatMap(({ node, addresses: [first], presence }): TablePeer[] => {
    if (first === undefined || !on.includes(node)) return [];
    const { certificate, backEnds } = reports.find((report) => report.node === node) ?? {};
    const runs = presence === 'joined' && backEnds !== undefined;
    return [{ node, host: first.host, certificate, runs }];
  });
  const own = peers.find(({ node }) => node === self);
  return own && { own, others: peers.filter((peer) => peer !== own) };
}
