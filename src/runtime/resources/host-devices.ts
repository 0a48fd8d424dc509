import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Device } from '../gate/devices.ts';
import { type Network, withNetwork } from '../kernel/network.ts';

/** The network devices of this host with their addresses, as they are at the moment of the question. */
export class HostDevices {
  readonly #network: Network;
  #next: Promise<readonly Device[]> | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(network: Network) {
    this.#network = network;
  }

  /**
   * All questions that arrive before a look begins share it: a hundred resources may start together. A look takes several turns of the
   * event loop, so one for each turn would pile up in a busy agent.
   */
  look(): Promise<readonly Device[]> {
    if (this.#next !== undefined) return this.#next;
    const next = this.#last
      .then(() => nextTurn())
      .then(() => {
        this.#next = undefined;
        return this.#network.devices();
      });
    [this.#next, this.#last] = [next, next.catch(() => {})];
    return next;
  }
}

/** One look at the network devices of this host. */
export function lookAtDevices(): Promise<readonly Device[]> {
  return withNetwork((network) => network.devices());
}
