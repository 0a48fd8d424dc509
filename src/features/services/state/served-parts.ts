import type { ClusterConfig } from '../../../model/config.ts';
import { floatingAddresses } from '../../../model/config-file/checks/check-addresses.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { isWarm } from '../../../model/resources/warm-standby.ts';
import type { ServedRole, ServiceConfig } from '../model.ts';

/** A service that the cluster runs, with the primitives behind it. */
export interface ServedParts {
  readonly service: ServiceConfig;
  readonly role: ServedRole | undefined;
  /** All of them must run on a node to serve clients there, the floating address included. */
  readonly parts: readonly ResourceId[];
  /** The floating address of the same group; undefined: clients use the address of the node. */
  readonly address: string | undefined;
  /** Of a warm standby: the address, without which a node with running servers is no instance of the service. */
  readonly onlyWith: ResourceId | undefined;
  readonly isPromotable: boolean;
  /** Whether a node may run several copies, which have names of their own then. */
  readonly hasCopies: boolean;
}

/** Made once for each configuration, which never changes. */
const known = new WeakMap<ClusterConfig, readonly ServedParts[]>();

export function servedParts(config: ClusterConfig): readonly ServedParts[] {
  const found = known.get(config) ?? allParts(config);
  known.set(config, found);
  return found;
}

function allParts({ services = [], resources }: ClusterConfig): readonly ServedParts[] {
  return services.flatMap((service): readonly ServedParts[] => {
    if (service.of === undefined) return [];
    const { resource, role } = service.of;
    const chain = chainTo(resources, resource);
    const [own] = chain;
    const clone = chain.find((part) => part.kind === 'clone');
    const group = chain.find((part) => part.kind === 'group');
    const [floating] =
      group === undefined || clone !== undefined ? [] : floatingAddresses({ resources: [group] });
    const served = own === undefined ? [] : primitivesOf(own).map(({ id }) => id);
    const carrier = group?.members.find(({ id }) => id === floating?.id)?.id;
    return [
      {
        service,
        role,
        parts: [...new Set([...served, ...(carrier === undefined ? [] : [carrier])])],
        address: floating?.address,
        onlyWith: isWarm(group) ? carrier : undefined,
        isPromotable: clone?.promotable !== undefined,
        hasCopies: (clone?.maxPerNode ?? 1) > 1,
      },
    ];
  });
}
