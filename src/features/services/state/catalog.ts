import { sortedBy } from '../../../base/order.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { addressText } from '../../../model/network/address-port.ts';
import type { ClusterStatus, MemberStatus } from '../../../model/status.ts';
import type {
  AddressProbe,
  Catalog,
  CatalogNode,
  ServiceCheck,
  ServiceInstance,
} from '../model/catalog.ts';
import type { RegisteredCheck } from '../model/registration.ts';
import { addressProbes, commonFinding } from './address-probes.ts';
import { clusterInstances, FactsByResource, worstOf } from './cluster-instances.ts';
import { isShut } from './joined-services.ts';
import { servedParts } from './served-parts.ts';
import {
  type AddressState,
  addressKey,
  type Finding,
  type HeldRegistration,
  type Maintenance,
  type ServicesState,
} from './services-state.ts';

export interface CatalogInput {
  readonly clusterId: string;
  readonly config: ClusterConfig;
  readonly facts: Pick<ClusterStatus, 'members' | 'instances' | 'orders' | 'health'>;
  readonly services: Pick<ServicesState, 'registrations' | 'maintenance' | 'addresses'>;
}

type Members = ReadonlyMap<NodeId, MemberStatus>;

/**
 * Where clients find the services: what the cluster runs, what programs have registered, and addresses outside. It
 * depends on the replicated state alone.
 */
export function catalogOf(input: CatalogInput): Omit<Catalog, 'version'> {
  const { clusterId, config, facts, services } = input;
  const members: Members = new Map(facts.members.map((member) => [member.node, member]));
  const configured = (config.services ?? []).map(({ name, of, elsewhere }) => ({
    name,
    isOfCluster: of !== undefined,
    ...(elsewhere && { elsewhere }),
  }));
  const taken = new Set(
    (config.services ?? []).filter(isShut).map(({ name }) => name.toLowerCase()),
  );
  const served = servedParts(config);
  const byResource = served.length === 0 ? undefined : new FactsByResource(facts);
  const probes = addressProbes(config, facts.members);
  const instances = [
    ...served.flatMap((item) =>
      byResource === undefined ? [] : clusterInstances(item, byResource, members),
    ),
    ...[...services.registrations.values()]
      .filter(({ registration }) => !taken.has(registration.service.toLowerCase()))
      .map((held) => registeredInstance(held, members)),
    ...outsideInstances(input, probes),
  ].map((instance) => withMaintenance(instance, services.maintenance));
  return {
    clusterId,
    cluster: config.name,
    nodes: facts.members.map((member) => nodeOf(member, config)),
    instances: sortedBy(instances, ({ service, node = '', id }) => `${service} ${node} ${id}`),
    ...(configured.length === 0 ? {} : { configured }),
    ...(probes.length === 0 ? {} : { probes }),
  };
}

function nodeOf(
  { node, addresses, incarnation, presence }: MemberStatus,
  { nodes }: ClusterConfig,
): CatalogNode {
  return {
    node,
    address: addresses[0]?.host ?? '',
    incarnation,
    isMember: presence === 'joined',
    attributes: nodes[node]?.attributes ?? {},
  };
}

function registeredInstance(
  { registration, createdAt }: HeldRegistration,
  members: Members,
): ServiceInstance {
  const { node, address, checks: registered, ...rest } = registration;
  const member = members.get(node);
  const checks = registered.map((check) => presentCheck(check, member));
  const isMember = member?.presence === 'joined';
  return {
    ...rest,
    node,
    address: address ?? member?.addresses[0]?.host ?? '',
    status: isMember ? worstOf(checks.map(({ status }) => status)) : 'critical',
    checks,
    source: 'program',
    createdAt,
  };
}

/** A report from before the last boot of the node says nothing about the program now. */
function presentCheck(
  { id, name, status, output, incarnation }: RegisteredCheck,
  member: MemberStatus | undefined,
): ServiceCheck {
  if (member === undefined || incarnation === member.incarnation) {
    return { id, name, status, output };
  }
  const outdated = `no report since ${member.node} joined the cluster again`;
  return { id, name, status: 'critical', output: outdated };
}

/** The addresses in `services:`, as the nodes that check them have found them. */
function outsideInstances(
  { config, services }: CatalogInput,
  probes: readonly AddressProbe[],
): readonly ServiceInstance[] {
  const byAddress = new Map(
    probes.map((probe) => [
      addressKey({ service: probe.service, address: addressText(probe) }),
      probe,
    ]),
  );
  return (config.services ?? []).flatMap(({ name: service, at = [], tags, meta, weight }) =>
    at.map(({ address, port }): ServiceInstance => {
      const text = addressText({ address, port });
      const key = addressKey({ service, address: text });
      const probe = byAddress.get(key);
      const { status, output } = findingAt(probe, services.addresses.get(key));
      const check = { id: 'holdfast', name: `answers at ${text}`, status, output };
      return {
        service,
        id: `holdfast:${text}`,
        node: undefined,
        address,
        port,
        tags,
        meta,
        weights: { passing: weight, warning: 1 },
        status,
        checks: probe === undefined ? [] : [check],
        source: 'address',
        createdAt: 1,
      };
    }),
  );
}

function findingAt(probe: AddressProbe | undefined, known: AddressState | undefined): Finding {
  if (probe === undefined) return { status: 'passing', output: '' };
  const common = known === undefined ? undefined : commonFinding(probe, known);
  return common ?? known?.agreed ?? { status: 'critical', output: 'not checked yet' };
}

/** As Consul does it: a check that is critical as long as the maintenance lasts. */
function withMaintenance(
  instance: ServiceInstance,
  maintenance: ServicesState['maintenance'],
): ServiceInstance {
  if (maintenance.size === 0) return instance;
  const checks = [...maintenance.values()]
    .filter((item) => isFor(item, instance))
    .map((item): ServiceCheck => {
      const isOfNode = item.service === undefined && item.id === undefined;
      const id = isOfNode ? '_node_maintenance' : `_service_maintenance:${instance.id}`;
      return { id, name: 'maintenance', status: 'critical', output: item.reason };
    });
  if (checks.length === 0) return instance;
  return { ...instance, status: 'critical', checks: [...checks.slice(0, 1), ...instance.checks] };
}

function isFor({ service, node, id }: Maintenance, instance: ServiceInstance): boolean {
  return (
    (service === undefined || service === instance.service) &&
    (node === undefined || node === instance.node) &&
    (id === undefined || id === instance.id)
  );
}
