/** Stops and starts of systemd units by a person, a package or a script (docs/dev/adr/0158). */

import type { ClusterConfig } from '../config.ts';
import { isExclusive, primitiveOf } from '../ids.ts';
import { fullUnitOf } from '../kinds/kinds.ts';
import { type ClusterStatus, type InstanceStatus, isIntact } from '../status.ts';
import { quoted } from '../text/shell-words.ts';
import { primitiveById } from './resources.ts';

/** From this feature level on, a stop by hand holds, and units are held back at boot. */
export const BY_HAND_LEVEL = 28;

export interface HeldStop extends Pick<InstanceStatus, 'instance' | 'node'> {
  /** What has happened, and how to move the service if there is only one. */
  readonly text: string;
  /** The command that starts it again. */
  readonly command: string;
}

/** The instances on members that stay down until a person starts them. */
export function heldStops(
  config: Pick<ClusterConfig, 'resources'>,
  { instances, members }: Pick<ClusterStatus, 'instances' | 'members'>,
): readonly HeldStop[] {
  return instances.flatMap((status) => {
    const { instance, node, degraded } = status;
    if (!degraded?.isStoppedByHand || !isIntact(status)) return [];
    const agent = primitiveById(config, primitiveOf(instance))?.agent;
    const unit = agent && fullUnitOf(agent);
    const isJoined = members.some((it) => it.node === node && it.presence === 'joined');
    if (unit === undefined || !isJoined) return [];
    const text = heldStopText(status);
    const word = unit.includes('\\') ? quoted(unit) : unit;
    return { instance, node, text, command: `on ${node}: systemctl start ${word}` };
  });
}

export function heldStopText({ instance, node }: Pick<HeldStop, 'instance' | 'node'>): string {
  const move = isExclusive(instance)
    ? `, or move it with "holdfast resource move ${instance}"`
    : '';
  return `${instance} was stopped by hand on ${node}. It stays down until you start it there with systemctl${move}`;
}
