import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { PrimitiveConfig } from '../../../model/config.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { costOf } from '../../../model/patience/restart-cost.ts';
import { works } from '../../../model/status.ts';
import { addressUsers, floatingKeys } from '../model/address-users.ts';
import type { Service } from './services.ts';

/** The resources that share the floating addresses of a server. Any of them may be the one that clients talk to. */
export interface Company {
  /** The server is one of them. */
  readonly members: readonly PrimitiveConfig[];
  /** The longest time that one of those which have started after the address has ever needed to listen. */
  readonly startingMs: number;
  /** All floating addresses of the cluster, by `keyOf`. */
  readonly floating: ReadonlySet<string>;
}

/** Undefined: a missing socket proves nothing, for example because a member does not run yet. */
export function companyOf(
  state: Pick<ClusterState, 'config' | 'costs' | 'instancesOn'>,
  service: Service,
): Company | undefined {
  const { config, costs } = state;
  if (config === undefined) return undefined;
  const held = service.server.floating.filter((it) => service.addresses.includes(it.address));
  const users = held.map(({ resource }) => addressUsers(config).get(resource));
  if (users.includes(undefined)) return undefined;
  const members = [...new Set(users.flatMap((list) => list ?? []))];
  const working = state.instancesOn(service.holder).filter(works);
  const assignments = new Map(working.map((it) => [primitiveOf(it.instance), it.assignment ?? 0]));
  if (!members.every(({ id }) => assignments.has(id))) return undefined;
  const times = members
    .filter(({ id }) => (assignments.get(id) ?? 0) >= service.run)
    .flatMap(({ id }) => costOf(costs, id).answer ?? []);
  return { members, startingMs: Math.max(0, ...times), floating: floatingKeys(config) };
}
