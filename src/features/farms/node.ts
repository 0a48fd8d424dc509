import type { FeatureNode } from '../../core/node/feature-node.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import { readAddressPort } from '../../model/address-port.ts';
import { addressName, farmAddresses } from './model.ts';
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
    addresses: farmAddresses(farm).map((item) => ({
      address: item.host,
      resource: addressName(farm.name, item),
    })),
    named: farm.to.filter((target) => readAddressPort(target) !== undefined),
    balancers: balancers.filter((balancer) => balancer.farm === farm.name),
  }));
}
