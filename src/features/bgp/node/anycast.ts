import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { Command } from '../../../model/command.ts';
import type { ClusterConfig, ResourceConfig } from '../../../model/config.ts';
import { isFloatingAddress } from '../../../model/config-file/checks/check-addresses.ts';
import { type HealthCheck, healthChecks, placedWith } from '../../../model/health/health-checks.ts';
import {
  currentSightings,
  healthOf,
  isFailing,
  type SightingNews,
} from '../../../model/health/health-status.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { copyKey, leftOutCopies, unfitText } from '../../../model/resources/fitness.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { type InstanceStatus, works } from '../../../model/status.ts';

/** What answers at an anycast address: the other members of its clone, and of the clones that are placed with it. */
export function serversOf(config: ClusterConfig, top: ResourceConfig): readonly ResourceId[] {
  if (top.kind !== 'clone') return [];
  return [top, ...placedWith(config, top).filter(({ kind }) => kind === 'clone')]
    .flatMap(primitivesOf)
    .filter((it) => !isFloatingAddress(it) && settingsOf(config, it.id).independent !== true)
    .map(({ id }) => id);
}

export function copyOn(
  state: ClusterState,
  node: NodeId,
  server: ResourceId,
): InstanceStatus | undefined {
  return state.instancesOn(node).find((it) => primitiveOf(it.instance) === server && works(it));
}

export function checksOf(config: ClusterConfig, server: ResourceId): readonly HealthCheck[] {
  return healthChecks(config).filter((check) => check.server === server);
}

/** The reports of a node about its own servers that the log lacks, by the subject of the check. Undefined: it answers again. */
export type Unlogged = ReadonlyMap<ResourceId, SightingNews | undefined>;

/** A node that is behind cannot write them, and needs no log to withdraw its own route. */
export function unloggedIn(waiting: readonly { readonly command: Command }[]): Unlogged {
  return new Map(
    waiting.flatMap(({ command }) =>
      command.kind === 'health' && command.news.kind === 'sighting' && command.news.isOwn
        ? [[command.resource, command.news.sighting] as const]
        : [],
    ),
  );
}

/**
 * Why the copy of a server on a node must get no clients, as a clause; undefined: nothing is known against it. It does not matter
 * whether other copies are better, because another cluster may announce the same address.
 */
export function faultOf(
  state: ClusterState,
  node: NodeId,
  server: ResourceId,
  unlogged: Unlogged,
): string | undefined {
  const copy = copyOn(state, node, server);
  if (copy === undefined || state.config === undefined) return `${server} does not run`;
  const facts = state.facts();
  const isStopping = facts.orders.some(
    (order) => order.node === node && order.instance === copy.instance && order.action === 'stop',
  );
  if (isStopping) return `${server} is stopping`;
  const unfit = leftOutCopies(facts).get(copyKey(copy));
  if (unfit !== undefined) return `${server} is not fit: ${unfitText(unfit)}`;
  const fails = ({ subject }: HealthCheck): boolean => {
    const status = healthOf(facts, subject);
    const own = unlogged.has(subject)
      ? unlogged.get(subject)
      : currentSightings(status, facts).find((it) => it.by === node && it.node === node);
    // A check that has never passed may be wrong.
    return own !== undefined && isFailing(own) && status?.passed.includes(own.vantage) === true;
  };
  return checksOf(state.config, server).some(fails) ? `${server} does not answer` : undefined;
}
