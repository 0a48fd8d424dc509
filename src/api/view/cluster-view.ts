/** The one answer to "does it run there?", which every screen reads (docs/dev/architecture.md#how-a-fact-reaches-a-screen). */

import { type InstanceId, instanceId, type NodeId, primitiveOf } from '../../model/ids.ts';
import type { InstanceStatus } from '../../model/status.ts';
import type { StatusReport } from '../requests.ts';
import { doubtsOf, isUnconfirmed } from './doubts.ts';
import { emptyRow, type InstanceView, instanceView, type UnknownCause } from './instance-view.ts';
import { type Sight, seenStatus, sightsOf } from './seen-status.ts';

export interface ClusterView {
  /** Each instance on each node about which there is a report, an order or a doubt. Elsewhere it is stopped. */
  readonly instances: readonly InstanceView[];
  /** The same for one primitive. */
  of(resource: string): readonly InstanceView[];
  readonly sights: ReadonlyMap<NodeId, Sight>;
}

interface Place {
  readonly instance: InstanceId;
  readonly node: NodeId;
}

/** Made once for each report, which never changes. */
const views = new WeakMap<StatusReport, ClusterView>();

export function viewOf(report: StatusReport): ClusterView {
  const status = seenStatus(report);
  const view = views.get(status) ?? makeView(status);
  views.set(status, view);
  return view;
}

function makeView(status: StatusReport): ClusterView {
  const { facts } = status;
  const sights = sightsOf(status);
  const orders = Map.groupBy(facts.orders, instanceKey);
  const rows = new Map<string, InstanceStatus>(facts.instances.map((it) => [instanceKey(it), it]));
  for (const order of facts.orders) {
    const isChange = order.action === 'start' || order.action === 'stop';
    if (isChange && !rows.has(instanceKey(order)))
      rows.set(instanceKey(order), emptyRow(order.instance, order.node));
  }
  const places = new Set(rows.values().map(resourceKey));
  const doubts = new Map<string, UnknownCause>();
  for (const { resource, node, cause } of doubtsOf(status, sights)) {
    const row = emptyRow(instanceId(resource), node);
    const key = resourceKey(row);
    if (!doubts.has(key)) doubts.set(key, cause);
    if (!places.has(key)) rows.set(instanceKey(row), row);
  }
  const instances = [...rows].map(([key, row]) => {
    const sight = isUnconfirmed(status, row) ? 'unknown' : (sights.get(row.node) ?? 'gone');
    return instanceView(row, sight, orders.get(key) ?? [], doubts.get(resourceKey(row)));
  });
  const byResource = Map.groupBy(instances, ({ instance }): string => primitiveOf(instance));
  return { instances, sights, of: (resource) => byResource.get(resource) ?? [] };
}

/** For the functions of the model that take facts: without the instances whose state is unknown, and without their failures. */
export function provenFacts(report: StatusReport): StatusReport['facts'] {
  const { facts } = seenStatus(report);
  const unknown = viewOf(report).instances.filter(({ state }) => state === 'unknown');
  if (unknown.length === 0) return facts;
  const keys = new Set(unknown.map(instanceKey));
  const isProven = (it: Place): boolean => !keys.has(instanceKey(it));
  const instances = facts.instances.filter(isProven);
  return { ...facts, instances, failures: facts.failures.filter(isProven) };
}

function instanceKey({ instance, node }: Place): string {
  return `${instance} ${node}`;
}

function resourceKey({ instance, node }: Place): string {
  return `${primitiveOf(instance)} ${node}`;
}

/** The other nodes on which a resource may be running for a reason of its own, and not only because the asked node has no quorum. */
export function unseenPlaces(status: StatusReport, resource: string): readonly NodeId[] {
  const unseen = viewOf(status)
    .of(resource)
    .filter(({ node, cause }) => node !== status.self && (cause ?? 'no-quorum') !== 'no-quorum');
  return [...new Set(unseen.map(({ node }) => node))];
}
