/**
 * A group with `warm-standby: true`. Its floating addresses are exclusive as in any group. Its other members, the servers,
 * run on every node as copies (`web:0`, `web:1`). The configuration keeps the group as it was written, so its name means
 * all members everywhere; only the scheduler splits it (docs/dev/adr/0076).
 */

import type { ClusterConfig, GroupConfig, PrimitiveConfig, ResourceConfig } from '../config.ts';
import { floatingAddresses, isFloatingAddress } from '../config-file/checks/check-addresses.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import { settingCommand, settingName } from '../readiness/kernel-settings.ts';
import { type ClusterStatus, works } from '../status.ts';

type Resources = Pick<ClusterConfig, 'resources'>;

export type WarmGroup = GroupConfig & { readonly warmStandby: true };

export function isWarm(resource: ResourceConfig | undefined): resource is WarmGroup {
  return resource?.kind === 'group' && resource.warmStandby === true;
}

/** The members that move from node to node. */
export function addressesOf({ members }: GroupConfig): readonly PrimitiveConfig[] {
  return members.filter(isFloatingAddress);
}

/** The members that run on every node. */
export function serversOf({ members }: GroupConfig): readonly PrimitiveConfig[] {
  return members.filter((member) => !isFloatingAddress(member));
}

/** Made once for each list of resources, which never changes. */
const known = new WeakMap<Resources['resources'], ReadonlyMap<ResourceId, WarmGroup>>();

/** The group of which a primitive is a server; undefined: it is not kept warm. */
export function warmGroupOf({ resources }: Resources, id: ResourceId): WarmGroup | undefined {
  const groups =
    known.get(resources) ??
    new Map(
      resources
        .filter(isWarm)
        .flatMap((group) => serversOf(group).map((server) => [server.id, group] as const)),
    );
  known.set(resources, groups);
  return groups.get(id);
}

/** The members that say where a resource is: of a warm standby only the addresses. */
export function placedMembers(group: GroupConfig): readonly PrimitiveConfig[] {
  return isWarm(group) ? addressesOf(group) : group.members;
}

/** A server that has failed on a node because it listens on a floating address, which the node does not have. */
export interface UnboundServer {
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly text: string;
  /** To be run on that node. */
  readonly command: string;
}

/** EADDRNOTAVAIL, in the words of glibc, musl, Node.js and HAProxy. */
const notAvailable = /cannot assign requested address|address not available|EADDRNOTAVAIL/i;

/** One for each server and node, as long as the server does not work there. */
export function unboundServers(
  config: Resources,
  { failures, instances }: Pick<ClusterStatus, 'failures' | 'instances'>,
): readonly UnboundServer[] {
  const found = new Map<string, UnboundServer>();
  for (const { instance, node, reason } of failures) {
    const resource = primitiveOf(instance);
    const group = notAvailable.test(reason) ? warmGroupOf(config, resource) : undefined;
    if (group === undefined) continue;
    if (instances.some((it) => it.instance === instance && it.node === node && works(it))) continue;
    const all = floatingAddresses({ resources: [group] }).map(({ address }) => address);
    const named = all.find((address) => reason.includes(address));
    const address = named ?? all[0] ?? '';
    const path = `net/${address.includes(':') ? 'ipv6' : 'ipv4'}/ip_nonlocal_bind`;
    const text = `${resource} listens on ${named ?? 'an address'}, which ${node} does not have, so it cannot wait there as a warm standby of ${group.id}: let it listen on all addresses, or set ${settingName(path)}=1`;
    const command = `${settingCommand({ path, value: '1' })} && holdfast resource cleanup ${resource}`;
    found.set(`${resource} ${node}`, { resource, node, text, command });
  }
  return [...found.values()];
}
