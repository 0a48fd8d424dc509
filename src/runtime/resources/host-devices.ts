import type { Device } from '../gate/devices.ts';
import { withNetwork } from '../kernel/network.ts';

/** The network devices of this host with their addresses, as they are at the moment of the question. */
export interface HostDevices {
  look(): Promise<readonly Device[]>;
}

/** One look at the network devices of this host. */
export function lookAtDevices(): Promise<readonly Device[]> {
  return withNetwork((network) => network.devices());
}
