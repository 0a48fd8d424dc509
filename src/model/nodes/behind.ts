import { beyondLease } from '../agents/beyond-lease.ts';
import type { ClusterConfig } from '../config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import { mayRunTwice } from '../lease/outlasting.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { primitiveById } from '../resources/resources.ts';
import type { MemberStatus, Order } from '../status.ts';
import { type BehindCause, behindText } from './progress.ts';

/** The mark of a member that gets no new resources, no vote and no leadership (docs/dev/adr/0105). */
export interface Behind {
  readonly cause: BehindCause;
  /** When it got the mark; wall clock. */
  readonly sinceMs: number;
}

/** `beta is behind (its disk does not complete writes)`. */
export function markText(node: NodeId, cause: BehindCause | 'silent'): string {
  if (cause === 'silent') return `${node} is silent`;
  return `${node} is behind (${behindText(cause)})`;
}

/**
 * Whether a resource must be probed on a member that is behind before it starts, or is promoted, on another node. Other
 * resources ended with the member's last incarnation, and the log has all their starts since they were configured.
 */
export function needsProbeOn(
  { keeps, mayKeep }: Pick<MemberStatus, 'keeps' | 'mayKeep'>,
  resource: ResourceId,
  config: ClusterConfig,
  level: number | undefined,
): boolean {
  const primitive = primitiveById(config, resource);
  if (primitive === undefined || mayRunTwice(config, resource, level)) return false;
  const settings = settingsOf(config, resource);
  const isKept = mayKeep === true || keeps?.includes(resource) === true;
  return isKept || settings.migrate === true || beyondLease(primitive) !== undefined;
}

/** Whether the cluster cannot continue with a resource until this member has done its part of an order. */
export function holdsUp(
  member: MemberStatus,
  order: Order,
  config: ClusterConfig,
  level: number | undefined,
): boolean {
  if (order.untold !== undefined && order.untold.length > 0) {
    return order.untold.includes(member.node);
  }
  if (order.node !== member.node) return false;
  // The instance was seen there, and it has only one order at a time on a node: no stop can follow.
  if (order.action !== 'probe' || order.reason.rule === 'probe-again') return true;
  return needsProbeOn(member, primitiveOf(order.instance), config, level);
}
