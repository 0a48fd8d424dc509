/* Maintenance of the cluster or of a resource releases its runs from the lease (docs/dev/model/maintenance.md). */

import type { ClusterConfig } from '../config.ts';
import type { InstanceId, NodeId } from '../ids.ts';
import { RELEASE_LEVEL } from '../levels.ts';
import { PortProtocol } from '../port-protocol.ts';
import { type ClusterStatus, type InstanceStatus, NOT_RUNNING } from '../status.ts';
import type { Disarmed } from './disarmed.ts';

interface OfMember {
  readonly instance: InstanceId;
  readonly node: NodeId;
  readonly incarnation: number;
}

export type ReleaseCommand =
  /** The node has taken this run out of its gate, unless there is an `obstacle`. */
  | (OfMember & {
      readonly kind: 'run-released';
      readonly run: number;
      readonly obstacle?: string | undefined;
    })
  /** A person wants to start a released unit on this node. */
  | (OfMember & { readonly kind: 'unit-claimed' });

/** The host reports the released units that a person is trying to start. There are no calls. */
export const claimProtocol: PortProtocol<never, InstanceId> = new PortProtocol('starts');

/** The number by which checks distinguish one run from the next. Undefined: the instance is neither owned nor released. */
export function runNumberOf(
  status: Pick<InstanceStatus, 'assignment' | 'outside'> | undefined,
): number | undefined {
  return status?.assignment ?? status?.outside?.run;
}

/** A released unit is down, and its node may start it again without asking. */
export function isReleasedAndDown(status: Pick<InstanceStatus, 'outside' | 'failed'>): boolean {
  return status.outside?.run !== undefined && status.failed?.exitCode === NOT_RUNNING;
}

/** Whether the whole cluster keeps its hands off, so that it neither fences a lost node nor counts the loss. */
export function isHandsOff({
  config,
  level,
  disarmed,
}: {
  readonly config: ClusterConfig | undefined;
  readonly level: number;
  readonly disarmed?: Disarmed | undefined;
}): boolean {
  if (disarmed !== undefined) return disarmed.phase === 'on';
  return level >= RELEASE_LEVEL && config?.options.maintenance === true;
}

/** The runs that working members have yet to take out of their gates. */
export function pendingReleases({
  released,
  instances,
  members,
}: ClusterStatus): readonly InstanceStatus[] {
  if (released === undefined) return [];
  const isWorking = (node: NodeId): boolean =>
    members.some((it) => it.node === node && it.presence === 'joined' && it.behind === undefined);
  return instances.filter(({ outside, node }) => outside?.isPending && isWorking(node));
}
