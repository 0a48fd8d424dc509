import type { Host } from '../lab/host.ts';

/** How often the heart of a host has logged the end of its lease. That pauses its services without any order in the log. */
export function lostLeases(host: Host): number {
  return host.unitLog('holdfast').split('lost the lease').length - 1;
}
