import { writesSharedData } from '../../agents/shared-data.ts';
import type { GroupConfig, ResourceConfig } from '../../config.ts';
import { addressesOf, isWarm, serversOf } from '../../resources/warm-standby.ts';
import type { Place } from '../findings.ts';

/** Checks that `warm-standby` is only set for groups in which addresses move and servers may run everywhere. */
export function checkWarmStandby(resources: readonly ResourceConfig[], root: Place): void {
  for (const resource of resources) {
    const group = resource.kind === 'clone' ? resource.of : resource;
    if (!isWarm(group)) continue;
    const fault =
      resource.kind === 'clone'
        ? `the clone ${resource.id} runs all members on every node already`
        : warmStandbyFault(group);
    if (fault === undefined) continue;
    root.in('groups', group.id, 'warm-standby').add(fault, 'remove `warm-standby`');
  }
}

/** Why a group cannot have a warm standby; undefined: it can. */
export function warmStandbyFault(group: GroupConfig): string | undefined {
  const servers = serversOf(group);
  if (addressesOf(group).length === 0) return 'the group has no floating address that could move';
  if (servers.length === 0) return 'the group has only floating addresses, and no service to start';
  const writer = servers.find(writesSharedData);
  return writer === undefined
    ? undefined
    : `${writer.id} would run on every node, but it writes data that two nodes must never write simultaneously`;
}
