import type { InstanceId } from '../../model/ids.ts';
import type { Texts } from '../../model/kinds/parameters.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { findAddresses, seenBy } from './address-places.ts';
import type { HostDevices } from './host-devices.ts';

interface Released {
  readonly addresses: readonly string[];
  readonly parameters: Texts;
}

/** The addresses that this host has kept at their release. Nothing watches them, and a person may remove them at any time. */
export class ReleasedAddresses {
  readonly #devices: HostDevices;
  readonly #released = new Map<InstanceId, Released>();

  constructor(devices: HostDevices) {
    this.#devices = devices;
  }

  get isEmpty(): boolean {
    return this.#released.size === 0;
  }

  add(instance: InstanceId, addresses: readonly string[], parameters: Texts): void {
    if (parameters.via === undefined) this.#released.set(instance, { addresses, parameters });
  }

  forget(instance: InstanceId): void {
    this.#released.delete(instance);
  }

  /** Those that are still set. None, if the devices cannot be read. */
  async present(): Promise<readonly HeldAddress[]> {
    if (this.isEmpty) return [];
    const devices = await this.#devices.look().catch(() => []);
    return [...this.#released].flatMap(([instance, { addresses, parameters }]) =>
      findAddresses(instance, addresses, seenBy(parameters, devices)),
    );
  }
}
