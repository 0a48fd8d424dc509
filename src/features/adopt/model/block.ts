import type { NodeId } from '../../../model/ids.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';
import type { ClusterStatus } from '../../../model/status.ts';

/** A node has it while the cluster watches a manager that `adopt finish` still keeps from starting there. */
export const blockAttribute = 'adopt-blocked';

export const blockProtocol: PortProtocol<never, { readonly isBlocked: boolean }> = new PortProtocol(
  'adopt',
);

/** While this file exists, the unit does not start. */
export function markerOfUnit(unit: string): string {
  return `/etc/systemd/system/${unit}.service.d/holdfast-took-over`;
}

export function blockedNodes({ members, disarmed }: ClusterStatus): readonly NodeId[] {
  if (disarmed?.phase !== 'on' || disarmed.manager === undefined) return [];
  return members
    .filter(({ presence, attributes }) => presence === 'joined' && attributes?.[blockAttribute])
    .map(({ node }) => node);
}
