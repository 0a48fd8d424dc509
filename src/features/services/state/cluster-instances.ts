import { unansweringCopies } from '../../../model/health/health-status.ts';
import {
  type InstanceId,
  instanceId,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../../model/ids.ts';
import { reasonText } from '../../../model/reason-text.ts';
import {
  copyKey,
  leftOutCopies,
  unfitReason,
  unfitText,
} from '../../../model/resources/fitness.ts';
import type {
  ClusterStatus,
  InstanceStatus,
  MemberStatus,
  Order,
  Unfit,
} from '../../../model/status.ts';
import { drainedCopies } from '../../../model/updates/drained-copies.ts';
import type { ServiceInstance, ServiceStatus } from '../model/catalog.ts';
import type { ServedParts } from './served-parts.ts';
import type { Finding } from './services-state.ts';

/** The copy of a service on one node: each primitive behind it, with its status and the order in progress. */
export interface ServedCopy {
  readonly node: NodeId;
  /** Number of the copy where a node may have several; otherwise empty. */
  readonly number: string;
  readonly parts: readonly CopyPart[];
}

interface CopyPart {
  readonly instance: InstanceId;
  readonly status: InstanceStatus | undefined;
  readonly order: Order | undefined;
}

/** The facts of the cluster by resource: made once for all services. */
export class FactsByResource {
  readonly #statuses = new Map<ResourceId, InstanceStatus[]>();
  readonly #orders = new Map<ResourceId, Order[]>();
  /** Copies that are not to be used, by `copyKey`. */
  readonly leftOut: ReadonlyMap<string, Unfit>;
  /** What the check has found of copies that do not answer, by `copyKey`. */
  readonly unanswering: ReadonlyMap<string, string>;
  readonly updates: ClusterStatus['updates'];

  constructor(
    facts: Pick<ClusterStatus, 'instances' | 'orders' | 'members' | 'health' | 'updates'>,
  ) {
    const { instances, orders } = facts;
    this.updates = facts.updates;
    this.leftOut = leftOutCopies(facts);
    this.unanswering = new Map(unansweringCopies(facts).map((copy) => [copyKey(copy), copy.text]));
    for (const status of instances) add(this.#statuses, status);
    for (const order of orders) if (order.action !== 'probe') add(this.#orders, order);
  }

  /** Every node where something of the service runs, starts or may still run. */
  copiesOf({ parts, hasCopies, onlyWith }: ServedParts): readonly ServedCopy[] {
    const copies = new Map<
      string,
      { node: NodeId; number: string; parts: Map<ResourceId, CopyPart> }
    >();
    const partOf = (instance: InstanceId, node: NodeId): Map<ResourceId, CopyPart> => {
      const number = hasCopies ? (instance.split(':')[1] ?? '') : '';
      const key = `${node} ${number}`;
      const copy = copies.get(key) ?? { node, number, parts: new Map() };
      copies.set(key, copy);
      return copy.parts;
    };
    for (const part of parts) {
      for (const status of this.#statuses.get(part) ?? []) {
        if (status.role === 'stopped') continue;
        const { instance, node } = status;
        partOf(instance, node).set(part, { instance, status, order: undefined });
      }
      for (const order of this.#orders.get(part) ?? []) {
        const { instance, node } = order;
        const copy = partOf(instance, node);
        copy.set(part, { instance, status: copy.get(part)?.status, order });
      }
    }
    const serving = [...copies.values()].filter(
      (copy) => onlyWith === undefined || copy.parts.has(onlyWith),
    );
    return serving.map(({ node, number, parts: found }) => ({
      node,
      number,
      parts: parts.map(
        (part) =>
          found.get(part) ?? { instance: instanceId(part), status: undefined, order: undefined },
      ),
    }));
  }
}

function add<T extends { readonly instance: InstanceId }>(
  map: Map<ResourceId, T[]>,
  item: T,
): void {
  const resource = primitiveOf(item.instance);
  const list = map.get(resource);
  if (list === undefined) map.set(resource, [item]);
  else list.push(item);
}

/** The instances of a service that the cluster runs. `members`: by name. */
export function clusterInstances(
  served: ServedParts,
  facts: FactsByResource,
  members: ReadonlyMap<NodeId, MemberStatus>,
): readonly ServiceInstance[] {
  const { service } = served;
  const found = facts.copiesOf(served).flatMap((copy) => {
    const isPromoted = copy.parts.some(({ status }) => status?.role === 'promoted');
    if (!isMeant(served, copy, isPromoted)) return [];
    const isToBePromoted = served.role === 'promoted' && !isPromoted;
    const finding = findingOf(copy, members.get(copy.node), isToBePromoted, facts);
    const isUsable = finding.status !== 'critical';
    const instances = copy.parts.map(({ instance }) => instance);
    return [{ copy, isPromoted, finding, isUsable, instances }];
  });
  const drained = drainedCopies(facts, found);
  return found.flatMap((item): readonly ServiceInstance[] => {
    const { isPromoted, isUsable } = item;
    const { node, number, parts } = item.copy;
    const member = members.get(node);
    const { status, output } =
      isUsable && drained.has(item) ? critical('it is being updated') : item.finding;
    const role = isPromoted ? 'promoted' : 'unpromoted';
    const check = { id: 'holdfast', name: 'state in the cluster', status, output };
    return [
      {
        service: service.name,
        id: `holdfast:${service.name}${number === '' ? '' : `:${number}`}`,
        node,
        address: served.address ?? member?.addresses[0]?.host ?? '',
        port: service.port ?? 0,
        tags: served.isPromotable ? [...service.tags, role] : service.tags,
        meta: service.meta,
        weights: { passing: service.weight, warning: 1 },
        status,
        checks: [check],
        source: 'cluster',
        createdAt: Math.max(
          1,
          ...parts.map((part) => part.status?.assignment ?? part.order?.id ?? 1),
        ),
      },
    ];
  });
}

/** Whether the copy has the role of the service, or is about to get it. */
function isMeant({ role }: ServedParts, { parts }: ServedCopy, isPromoted: boolean): boolean {
  if (role === undefined) return true;
  if (role === 'unpromoted') return !isPromoted;
  return isPromoted || parts.some(({ order }) => order?.action === 'promote');
}

const worstFirst: readonly ServiceStatus[] = ['critical', 'warning', 'passing'];

/** The worst of several statuses; passing where there is none. */
export function worstOf(statuses: readonly ServiceStatus[]): ServiceStatus {
  return worstFirst.find((status) => statuses.includes(status)) ?? 'passing';
}

function findingOf(
  { node, parts }: ServedCopy,
  member: MemberStatus | undefined,
  isToBePromoted: boolean,
  facts: FactsByResource,
): Finding {
  if (member?.presence !== 'joined') return critical(absenceText(node, member));
  if (isToBePromoted) return critical('it is being promoted');
  const found = parts.map((part) => partFinding(part, facts));
  const worst = worstOf(found.map(({ status }) => status));
  return found.find(({ status }) => status === worst) ?? { status: 'passing', output: '' };
}

/** Why a node serves no clients. */
export function absenceText(node: NodeId, member: MemberStatus | undefined): string {
  const presence = member?.presence ?? 'absent';
  if (presence === 'lost' || presence === 'down') return `${node} is ${presence}`;
  return presence === 'left' ? `${node} has left the cluster` : `${node} is no member`;
}

function partFinding(
  { instance, status, order }: CopyPart,
  { leftOut, unanswering }: FactsByResource,
): Finding {
  if (status?.blocked !== undefined) {
    return critical(`${instance} could not be stopped: ${status.blocked.reason}`);
  }
  if (status?.failed !== undefined) return critical(`${instance} failed: ${status.failed.reason}`);
  if (order !== undefined) {
    const verb = leavingWords[order.action];
    if (verb !== undefined) return critical(`${instance} ${verb}: ${reasonText(order.reason)}`);
  }
  if (status === undefined) return critical(`${instance} does not run`);
  if (status.migratedTo !== undefined) return critical(`${instance} moved to ${status.migratedTo}`);
  if (status.degraded?.isStoppedByHand) return critical(`${instance} was stopped by hand`);
  const silence = unanswering.get(copyKey(status));
  if (silence !== undefined) return critical(`${instance} does not answer: ${silence}`);
  const { unfit } = status;
  const isLeftOut = leftOut.has(copyKey(status));
  if (unfit !== undefined && (isLeftOut || unfitReason(unfit) !== undefined)) {
    const output = `${instance} is not fit: ${unfitText(unfit)}`;
    return { status: isLeftOut ? 'critical' : 'warning', output };
  }
  if (status.degraded !== undefined) return { status: 'warning', output: status.degraded.reason };
  return { status: 'passing', output: '' };
}

/** Orders during which an instance gets no clients. */
const leavingWords: Partial<Readonly<Record<Order['action'], string>>> = {
  start: 'is starting',
  stop: 'is being stopped',
  demote: 'is being demoted',
};

function critical(output: string): Finding {
  return { status: 'critical', output };
}
