import type { NodeContext } from '../../../core/node/context.ts';
import { instanceId, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { isLeftAlone } from '../../../model/lease/outside.ts';
import { REPLACEMENT_LEVEL } from '../../../model/levels.ts';
import { isOutside } from '../../../model/runs/run-record.ts';
import type { InstanceStatus, Order } from '../../../model/status.ts';
import { type Around, hostsOf } from '../../copies/model/hosts.ts';
import type { DatabaseConfig } from '../model/database.ts';
import { copyOn } from '../model/replicas/candidates.ts';
import type { Lineage } from '../model/replicas/lineage.ts';
import type { Look, Offer } from '../model/replicas/protocol.ts';
import type { ReplicaSet } from '../model/replicas/replica-set.ts';

/** What the applied log says about one database, from the side of this node. */
export interface View extends Around {
  readonly database: DatabaseConfig;
  readonly set: ReplicaSet;
  readonly self: NodeId;
  /** This node's copy if it works, and the order that changes it. */
  readonly own: InstanceStatus | undefined;
  readonly order: Order | undefined;
  /** The holder of the last term, for as long as it may be writing. */
  readonly primary: NodeId | undefined;
  /** It is in maintenance or unmanaged: nothing is restarted or replaced. */
  readonly isLeftAlone: boolean;
  /** All nodes know the changes `turn` and `lapse`. */
  readonly hasTurns: boolean;
}

export function viewOf(
  database: DatabaseConfig,
  set: ReplicaSet,
  { state, self }: NodeContext,
): View {
  const { config = { nodes: {} } } = state;
  const status = state.facts();
  const isOwn = (it: Pick<Order, 'instance'>): boolean => primitiveOf(it.instance) === set.resource;
  const holder = set.election === undefined ? set.primary?.node : undefined;
  const mayWrite = state.runs.some(
    (it) => it.node === holder && isOwn(it) && (it.isPromoted || isOutside(it)),
  );
  return {
    database,
    set,
    self,
    config,
    status,
    own: copyOn(set, self, { status }),
    order: status.orders.find((it) => it.node === self && isOwn(it) && it.action !== 'probe'),
    primary: mayWrite ? holder : undefined,
    hasTurns: state.level >= REPLACEMENT_LEVEL,
    isLeftAlone: isLeftAlone(state.actingConfig, instanceId(set.resource), self),
  };
}

/** The lineage of this node's data, if that belongs to the set. */
export function lineageIn({ set }: View, { label }: Look): Lineage | undefined {
  return label !== undefined && label.set === set.origin?.id ? label.lineage : undefined;
}

export function counts(view: View, look: Look): boolean {
  return (
    lineageIn(view, look) !== undefined && look.isProven === true && look.strayedAt === undefined
  );
}

/** Records are kept for the copies that run, and for those that may return. */
export function offerOf(view: View, key: number): Offer {
  const { set, self } = view;
  const isServed = (node: NodeId): boolean =>
    set.replaced?.includes(node) === true ||
    set.copies[node]?.state === 'copying' ||
    (set.copies[node]?.state !== 'blocked' &&
      (set.copies[node]?.counts || !!copyOn(set, node, view)));
  return { key, nodes: hostsOf(view).filter((node) => node !== self && isServed(node)) };
}
