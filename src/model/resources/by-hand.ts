/** Stops and starts of systemd units by a person, a package or a script (docs/dev/adr/0158). */

import type { ClusterConfig } from '../config.ts';
import { isExclusive, primitiveOf, type ResourceId } from '../ids.ts';
import { fullUnitOf } from '../kinds/kinds.ts';
import { lacksOf } from '../readiness/lacks.ts';
import { reachedFrom, stopOrderOf } from '../runs/neighbours.ts';
import { type ClusterStatus, type InstanceStatus, isIntact } from '../status.ts';
import { quoted } from '../text/shell-words.ts';
import { primitiveById, resourceContains } from './resources.ts';

export interface HeldStop extends Pick<InstanceStatus, 'instance' | 'node'> {
  /** What has happened, and how to move the service if there is only one. */
  readonly text: string;
  /** The command that starts it again. */
  readonly command: string;
}

export function isHeld(status: InstanceStatus): boolean {
  return status.degraded?.isStoppedByHand === true && isIntact(status);
}

/** The instances on members that stay down until a person starts them. */
export function heldStops(
  config: Pick<ClusterConfig, 'resources'>,
  { instances, members }: Pick<ClusterStatus, 'instances' | 'members'>,
): readonly HeldStop[] {
  return instances.flatMap((status) => {
    const { instance, node } = status;
    if (!isHeld(status)) return [];
    const agent = primitiveById(config, primitiveOf(instance))?.agent;
    const unit = agent && fullUnitOf(agent);
    const isJoined = members.some((it) => it.node === node && it.presence === 'joined');
    if (unit === undefined || !isJoined) return [];
    const text = heldStopText(status);
    const word = unit.includes('\\') ? quoted(unit) : unit;
    const isMasked = lacksOf(members).some(
      (it) => it.node === node && it.fix === `systemctl unmask ${unit}`,
    );
    const unmask = isMasked ? `systemctl unmask ${word} && ` : '';
    return { instance, node, text, command: `on ${node}: ${unmask}systemctl start ${word}` };
  });
}

/** A held instance outside a resource that the restart of that resource would start. */
export function heldDependent(
  config: ClusterConfig,
  facts: Pick<ClusterStatus, 'instances' | 'members'>,
  resource: ResourceId,
): HeldStop | undefined {
  const isRestarted = (id: ResourceId): boolean => resourceContains(config, resource, id);
  return heldStops(config, facts).find(({ instance }) => {
    const id = primitiveOf(instance);
    return (
      !isRestarted(id) &&
      reachedFrom([id], stopOrderOf(config).prerequisites).values().some(isRestarted)
    );
  });
}

export function heldStopText({
  instance,
  node,
  outside,
}: Pick<InstanceStatus, 'instance' | 'node' | 'outside'>): string {
  const move =
    isExclusive(instance) && outside === undefined
      ? `, or move it with "holdfast resource move ${instance}"`
      : '';
  return `${instance} was stopped by hand on ${node}. It stays down until you start it there with systemctl${move}`;
}
