import type { Device } from '../gate/devices.ts';
import { type Network, withNetwork } from '../kernel/network.ts';

/** The network devices of this host with their addresses, as they are at the moment of the question. */
export class HostDevices {
  readonly #network: Network;
  #next: Promise<readonly Device[]> | undefined;

  constructor(network: Network) {
    this.#network = network;
  }

  /** Those who ask at the same time share one look: a hundred resources may start together. */
  look(): Promise<readonly Device[]> {
    this.#next ??= new Promise((resolve) => {
      setImmediate(() => {
        this.#next = undefined;
        resolve(this.#network.devices());
      });
    });
    return this.#next;
  }
}

/** One look at the network devices of this host. */
export function lookAtDevices(): Promise<readonly Device[]> {
  return withNetwork((network) => network.devices());
}
