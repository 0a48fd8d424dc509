/** A task with `service` runs only where that service does, and so where its directories are mounted. */

import type { ClusterConfig } from '../../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { primitivesOf, promotedMaxOf, resourceById } from '../../../model/resources/resources.ts';
import { type ClusterStatus, works } from '../../../model/status.ts';

export type ServiceFacts = Pick<ClusterStatus, 'instances' | 'orders' | 'members'>;

/** The nodes on which all members of a service work, and no order is changing one. Of a promotable clone only the promoted copy counts. */
export function servingNodes(
  service: ResourceId,
  config: ClusterConfig,
  { instances, orders, members }: ServiceFacts,
): readonly NodeId[] {
  const ids = membersOf(service, config).map(({ id }) => id);
  const rows = instances.filter((it) => ids.includes(primitiveOf(it.instance)) && works(it));
  const changes = orders.filter(
    (it) => it.action !== 'probe' && ids.includes(primitiveOf(it.instance)),
  );
  const worksOn = (node: NodeId, id: ResourceId): boolean =>
    rows.some(
      (it) =>
        it.node === node &&
        primitiveOf(it.instance) === id &&
        (it.role === 'promoted' || promotedMaxOf(config, id) === 0),
    );
  return members
    .filter(({ presence }) => presence === 'joined' && ids.length > 0)
    .map(({ node }) => node)
    .filter(
      (node) => ids.every((id) => worksOn(node, id)) && !changes.some((it) => it.node === node),
    );
}

/** Whether the last server of a service is stopping on a node, or has stopped. Its directories are unmounted next. */
export function hasLeft(
  service: ResourceId,
  node: NodeId,
  config: ClusterConfig,
  { instances, orders }: ServiceFacts,
): boolean {
  const all = membersOf(service, config);
  const servers = all.filter(({ agent }) => !kindOf(agent).isInstant);
  const ids = (servers.length > 0 ? servers : all).map(({ id }) => id);
  return !instances.some(
    ({ instance, node: at, role }) =>
      at === node &&
      role !== 'stopped' &&
      ids.includes(primitiveOf(instance)) &&
      !orders.some((it) => it.instance === instance && it.node === node && it.action === 'stop'),
  );
}

function membersOf(service: ResourceId, config: ClusterConfig): ReturnType<typeof primitivesOf> {
  const resource = resourceById(config, service);
  return resource === undefined ? [] : primitivesOf(resource);
}
