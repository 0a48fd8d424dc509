import type { ConnectionFacts, ConnectionNeeds } from '../../core/node/node-io.ts';
import { instanceId, type ResourceId } from '../../model/ids.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import type { Device } from '../gate/devices.ts';
import { onParent, readAddressParameters } from './address-parameters.ts';
import type { HostDevices } from './host-devices.ts';
import { ReachWatch } from './reach-watch.ts';

/** Events can be missed: before ip(8) listens, and the first one of a device that had no carrier at that time. */
const LOOK_MS = 5000;

export interface ConnectionWatchOptions {
  readonly devices: HostDevices;
  /** The addresses that this node holds. */
  readonly held: () => readonly HeldAddress[];
  readonly onChange: (facts: ConnectionFacts) => void;
  /** Put before each command, for tests in a network namespace. */
  readonly prefixCommand: readonly string[];
}

/** Follows the connections of this host that floating addresses need, also of addresses on other nodes. */
export class ConnectionWatch {
  readonly #options: ConnectionWatchOptions;
  readonly #reach: ReachWatch;
  #needs: ConnectionNeeds = { addresses: [], reach: [] };
  /**
   * The last known places of each address. systemd-networkd and NetworkManager remove the host's own addresses from a device without a
   * carrier, and then nothing else shows that a floating address belongs there.
   */
  #places: ReadonlyMap<string, readonly HeldAddress[]> = new Map();
  #reported = '';
  #isLooking = false;
  #isStale = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: ConnectionWatchOptions) {
    this.#options = options;
    this.#reach = new ReachWatch(() => this.look(), options.prefixCommand);
  }

  follow(needs: ConnectionNeeds): void {
    const isSameReach = JSON.stringify(needs.reach) === JSON.stringify(this.#needs.reach);
    this.#needs = needs;
    if (!isSameReach) this.#reach.follow(needs.reach);
    clearInterval(this.#timer);
    if (needs.addresses.length > 0) this.#timer = setInterval(() => this.look(), LOOK_MS).unref();
    this.look();
  }

  /** A device has changed: reports what follows from that. Many changes in a row lead to two looks. */
  look(): void {
    this.#isStale = true;
    if (this.#isLooking) return;
    this.#isLooking = true;
    void this.#lookAgain().finally(() => {
      this.#isLooking = false;
    });
  }

  close(): void {
    clearInterval(this.#timer);
    this.#reach.close();
  }

  async #lookAgain(): Promise<void> {
    while (this.#isStale) {
      this.#isStale = false;
      // Without ip(8) no address starts here, which is reported then.
      const looking = this.#needs.addresses.length === 0 ? [] : this.#options.devices.look();
      const devices = await Promise.resolve(looking).catch(() => undefined);
      if (devices === undefined || this.#reach.isPending) continue;
      const facts = { devices: this.#devicesOf(devices), reaches: this.#reach.reaches };
      const text = JSON.stringify(facts);
      if (text === this.#reported) continue;
      this.#reported = text;
      this.#options.onChange(facts);
    }
  }

  /** The devices with their resources. */
  #devicesOf(devices: readonly Device[]): ConnectionFacts['devices'] {
    const held = Map.groupBy(this.#options.held(), ({ instance }) => instance);
    const resources = new Map<string, ResourceId[]>();
    const known = new Map<string, readonly HeldAddress[]>();
    for (const { resource, parameters } of this.#needs.addresses) {
      const key = JSON.stringify(parameters);
      const found = held.get(instanceId(resource)) ?? placesFor(resource, parameters, devices);
      const places = found.length > 0 ? found : (this.#places.get(key) ?? []);
      known.set(key, places);
      for (const device of new Set(places.map((place) => onParent(place).device))) {
        resources.set(device, [...(resources.get(device) ?? []), resource]);
      }
    }
    this.#places = known;
    return devices.flatMap(({ name: device, hasCarrier }) => {
      const own = resources.get(device);
      return own === undefined ? [] : [{ device, hasCarrier, resources: own }];
    });
  }
}

/** Where the addresses of a resource would be set: on a device with a carrier, if there is one. */
function placesFor(
  resource: ResourceId,
  parameters: Readonly<Record<string, string>>,
  devices: readonly Device[],
): readonly HeldAddress[] {
  const asIfConnected = devices.map((device) => ({ ...device, hasCarrier: true }));
  for (const seen of [devices, asIfConnected]) {
    const read = readAddressParameters(instanceId(resource), parameters, seen);
    if ('held' in read) return read.held;
  }
  return [];
}
