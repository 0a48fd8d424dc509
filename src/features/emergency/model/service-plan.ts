import { unitName } from '../../../model/agents/unit-name.ts';
import type { ClusterConfig, PrimitiveConfig, Rule } from '../../../model/config.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { fullUnitOf, kindOf } from '../../../model/kinds/kinds.ts';
import { virtualMacOf } from '../../../model/network/virtual-mac.ts';
import { cloneShapeOf } from '../../../model/resources/clone-shape.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { allPrimitives, primitivesOf } from '../../../model/resources/resources.ts';
import { nodesThatMayRun } from '../../../model/rules/may-run.ts';
import { primitivesNamed } from '../../../model/rules/primitives-named.ts';
import { relationsOf } from '../../../model/rules/relations.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';

type Need = readonly [dependent: PrimitiveConfig, primary: PrimitiveConfig];

/**
 * The service behind the name of a resource, group or unit, in the order of its start: whole groups, what they need, and the addresses
 * that must run with them. Checks are left out. Empty: the name is unknown.
 */
export function serviceOf(config: ClusterConfig, name: string): readonly PrimitiveConfig[] {
  const named = primitivesNamed(config, name);
  const units = allPrimitives(config).filter(({ agent }) => fullUnitOf(agent) === unitName(name));
  const orders = needsIn(config, ['order', 'order-sets']);
  const places = needsIn(config, ['colocation', 'colocation-sets']);
  const service = new Set(named.length > 0 ? named : units);
  for (const member of service) {
    const group = config.resources.map(primitivesOf).find((all) => all.includes(member)) ?? [];
    const addresses = places.flatMap(([dependent, primary]) =>
      primary === member && kindOf(dependent.agent).setsAddresses ? dependent : [],
    );
    for (const other of [...group, ...neededBy(member, [...orders, ...places]), ...addresses])
      service.add(other);
  }
  const seen = new Set<PrimitiveConfig>();
  const inOrder = (member: PrimitiveConfig): readonly PrimitiveConfig[] => {
    if (seen.has(member)) return [];
    seen.add(member);
    return [...neededBy(member, orders).flatMap(inOrder), member];
  };
  return allPrimitives(config)
    .filter((member) => service.has(member))
    .flatMap(inOrder)
    .filter(({ agent }) => !kindOf(agent).onlyChecks);
}

/** The members of a service that a running primitive outside it needs too. */
export function sharedMembers(
  config: ClusterConfig,
  service: readonly PrimitiveConfig[],
  running: readonly ResourceId[],
): readonly PrimitiveConfig[] {
  const needed = running
    .filter((id) => service.every((it) => it.id !== id))
    .flatMap((id) => serviceOf(config, id));
  return service.filter((member) => needed.includes(member));
}

/** The mandatory relations of groups, and of these kinds of rules. */
function needsIn(config: ClusterConfig, kinds: readonly Rule['kind'][]): readonly Need[] {
  const rules = config.rules.filter(({ kind }) => kinds.includes(kind));
  return relationsOf({ resources: config.resources, rules })
    .filter(({ kind }) => kind === 'needs')
    .flatMap(({ dependent, primary }) =>
      primitivesNamed(config, dependent).flatMap((then) =>
        primitivesNamed(config, primary).map((first): Need => [then, first]),
      ),
    );
}

function neededBy(member: PrimitiveConfig, needs: readonly Need[]): readonly PrimitiveConfig[] {
  return needs.flatMap(([dependent, primary]) => (dependent === member ? primary : []));
}

/** Why a primitive cannot run without the cluster; undefined: it can. */
export function obstacleOf(config: ClusterConfig, primitive: PrimitiveConfig): string | undefined {
  const { id, agent, parameters, variants = [] } = primitive;
  const shape = cloneShapeOf(config, id);
  const { needsCluster } = kindOf(agent);
  if (needsCluster !== undefined) return `${id} ${needsCluster}`;
  if (settingsOf(config, id).replicate !== undefined)
    return `${id} has replicated directories, and only the cluster's log knows which copy is current`;
  if (shape?.promoted) return `${id} has to be promoted`;
  if (shape?.unique) return `the copies of ${id} differ`;
  if (config.rules.some((it) => it.kind === 'ticket' && usersOf(config, it.ticket).has(id)))
    return `${id} needs a ticket, so another site may run it`;
  if (fullUnitOf(agent) !== undefined) return undefined;
  if (!kindOf(agent).setsAddresses) return `${id} is of the kind ${kindOf(agent).name}`;
  if (parameters.via !== undefined) return `${id} is routed via ${parameters.via}`;
  if (virtualMacOf(parameters) !== undefined) return `${id} has a virtual MAC address`;
  if (variants.some((it) => Object.keys(it.parameters).length > 0))
    return `the parameters of ${id} depend on a condition`;
  return undefined;
}

/** The primitives that the configuration does not want on a node. The cluster stops or moves them after the take-over. */
export function unwantedOn(
  config: ClusterConfig,
  service: readonly PrimitiveConfig[],
  node: NodeId,
): readonly ResourceId[] {
  const banned = config.resources
    .filter((resource) => nodesThatMayRun(config, resource, [node]).length === 0)
    .flatMap(primitivesOf);
  const isUnwanted = (it: PrimitiveConfig): boolean =>
    banned.includes(it) || settingsOf(config, it.id).targetRole === 'stopped';
  return service.filter((it) => config.nodes[node]?.standby || isUnwanted(it)).map(({ id }) => id);
}
