import type { InstanceId } from '../../model/ids.ts';
import type { Device } from '../gate/devices.ts';
import type { HostDevices } from './host-devices.ts';

/** How long a look in advance counts. It covers the time from a late heartbeat to the takeover. */
const freshMs = 500;

interface Look {
  readonly devices: Promise<readonly Device[]>;
  readonly untilMs: number;
}

/**
 * Lets the start of an address use the look at the devices that its preparation has just made, because each look prolongs the outage.
 * The heart looks again before it sets an address, so a static address of the host is still refused.
 */
export class PreparedLooks {
  readonly #devices: Pick<HostDevices, 'look'>;
  readonly #looks = new Map<InstanceId, Look>();

  constructor(devices: Pick<HostDevices, 'look'>) {
    this.#devices = devices;
  }

  prepare(instance: InstanceId): Promise<readonly Device[]> {
    const devices = this.#devices.look();
    this.#looks.set(instance, { devices, untilMs: performance.now() + freshMs });
    return devices;
  }

  /** A look counts for one start, and only if `isUsable` accepts it. */
  async take(
    instance: InstanceId,
    isUsable: (devices: readonly Device[]) => boolean,
  ): Promise<readonly Device[]> {
    const look = this.#looks.get(instance);
    this.#looks.delete(instance);
    const isFresh = look !== undefined && performance.now() < look.untilMs;
    const devices = isFresh ? await look.devices.catch(() => undefined) : undefined;
    return devices !== undefined && isUsable(devices) ? devices : await this.#devices.look();
  }

  /** A device or an address of the host has changed. */
  forget(): void {
    this.#looks.clear();
  }
}
