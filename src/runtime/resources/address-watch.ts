import { isIPv4 } from 'node:net';
import type { InstanceId } from '../../model/ids.ts';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { type Device, findDevice, hasOwnAddress } from '../gate/devices.ts';
import type { HeartAddresses } from './address-agent.ts';
import type { AddressRoutes } from './address-routes.ts';
import type { Announcements } from './announcements.ts';
import type { HostDevices } from './host-devices.ts';
import { type KernelEvent, KernelEvents } from './kernel-events.ts';
import { RestoreReports } from './restore-reports.ts';

export interface AddressWatchOptions {
  readonly heart: HeartAddresses;
  readonly devices: HostDevices;
  readonly announcements: Announcements;
  readonly routes: AddressRoutes;
  /** As in `Network`. */
  readonly namespace: string | undefined;
  /** The address was removed and cannot be set again. */
  readonly onGone: (held: HeldAddress, detail: string) => void;
  readonly onRestored: (instance: InstanceId, detail: string) => void;
  /** Something about it is worth a look: a monitor reports what. */
  readonly onDoubt: (instance: InstanceId, detail: string) => void;
  /** This host has another address or carrier: what could not start here may be able to now. */
  readonly onNetwork: () => void;
  /** A device has gained or lost its carrier, or may have. */
  readonly onCarrier: () => void;
}

/** Maximum number of times that a deleted address is restored. After that it has failed. */
const restoresMax = 5;
const restoreWindowMs = 60_000;

/**
 * For this long a device with a carrier may lack the host's own address before a floating one is restored without it. A
 * program that configures the network has decided long before what it does with the device.
 */
const ownAddressMaxMs = 10_000;

interface Watched {
  readonly held: HeldAddress;
  readonly gate: GateNumber;
  /** The device had an address of the host's own when this one was last seen there. */
  hadOwn: boolean;
  /** The device of its virtual MAC was switched off at the last look. */
  isOff?: boolean;
  /** Set while it waits for the host's own address. */
  waiting?: NodeJS.Timeout | undefined;
  /** When it was restored recently, on the monotonic clock. */
  restoredAt: readonly number[];
  /** Settled when the heart has answered. */
  restoring?: Promise<void> | undefined;
}

/**
 * Follows the addresses that this node holds, and restores them if another program removes them.
 *
 * One that was removed together with the host's own address waits until that is back. NetworkManager leaves a device alone
 * that has an address which it did not set: after `nmcli networking off` and `on` the host would stay without its own.
 */
export class AddressWatch {
  readonly #options: AddressWatchOptions;
  readonly #events: KernelEvents;
  readonly #reports: RestoreReports;
  readonly #watched = new Map<string, Watched>();
  #pausedGate: GateNumber | undefined;

  constructor(options: AddressWatchOptions) {
    this.#options = options;
    this.#reports = new RestoreReports(options.onRestored);
    this.#events = new KernelEvents(
      (event) => this.#take(event),
      options.namespace,
      (route, isDeleted) => options.routes.takeRoute(route, isDeleted),
    );
  }

  /** Begins to hear events. */
  start(): void {
    this.#events.start();
  }

  get held(): readonly HeldAddress[] {
    return [...this.#watched.values()].map(({ held }) => held);
  }

  /** Without those that wait for the host's own address, or for the end of a pause. */
  get present(): readonly HeldAddress[] {
    return [...this.#watched.values()].filter(this.#isPresent).map(({ held }) => held);
  }

  readonly #isPresent = ({ waiting, gate }: Watched): boolean =>
    waiting === undefined && gate !== this.#pausedGate;

  /** The heart removes the addresses of a gate that it pauses, and sets them again before it opens that. */
  followGate(gate: GateNumber, state: 'open' | 'paused' | 'shut'): void {
    const wasPaused = this.#pausedGate === gate;
    this.#pausedGate = state === 'paused' ? gate : undefined;
    if (!wasPaused || state === 'paused') return;
    const own = [...this.#watched.values()].filter((item) => item.gate === gate);
    const back = state === 'open' ? own.filter(this.#isPresent) : [];
    this.#options.announcements.announce(back.map(({ held }) => held));
    void this.#restoreMissing(own);
  }

  isFollowing(instance: InstanceId): boolean {
    return this.held.some((held) => held.instance === instance);
  }

  /**
   * One that is followed already stays as it was set.
   * @param devices as they were when the address was set or found
   */
  follow(held: HeldAddress, gate: GateNumber, devices: readonly Device[]): void {
    const known = this.#watched.get(keyOf(held));
    const hadOwn = hasOwnAddress(held, devices);
    if (known?.gate !== gate) {
      clearTimeout(known?.waiting);
      this.#watched.set(keyOf(held), { held, gate, hadOwn, restoredAt: [] });
    } else if (known.waiting === undefined) known.hadOwn = hadOwn;
    this.start();
  }

  /** The addresses of an instance that are restored as soon as their device has an address of the host's own again. */
  waiting(instance: InstanceId): readonly HeldAddress[] {
    const waiting = [...this.#watched.values()].filter((item) => item.waiting !== undefined);
    return waiting.map(({ held }) => held).filter((held) => held.instance === instance);
  }

  /** @returns the addresses of an instance that are followed no longer */
  forget(instance: InstanceId): readonly HeldAddress[] {
    const found = [...this.#watched.values()].filter(({ held }) => held.instance === instance);
    for (const watched of found) this.#drop(watched);
    return found.map(({ held }) => held);
  }

  /**
   * Sets again which addresses of an instance are missing, and waits until that is done. For a monitor that comes between
   * the removal of an address and its repair: the resources that depend on the address would be restarted.
   */
  async restore(instance: InstanceId): Promise<void> {
    await this.#restoreMissing(
      [...this.#watched.values()].filter(({ held }) => held.instance === instance),
    );
  }

  close(): void {
    this.#events.close();
    this.#reports.close();
    for (const { waiting } of this.#watched.values()) clearTimeout(waiting);
  }

  #take(event: KernelEvent): void {
    this.#options.routes.take(event);
    if (event.kind === 'missed') {
      this.#options.onNetwork();
      void this.#restoreMissing([...this.#watched.values()]);
      return;
    }
    const here = [...this.#watched.values()].filter(({ held }) => held.device === event.device);
    if (event.kind === 'renamed') return this.#renamed(here, event.to);
    const isHeld = ({ held }: Watched): boolean =>
      event.kind !== 'carrier' && held.address === event.address;
    if (event.kind === 'address-gone' && !here.some(isHeld)) {
      // The floating address may have been removed first, and restored too early.
      const early = here.filter(({ restoredAt }) => isRecent(restoredAt.at(-1)));
      for (const watched of early) void this.#withdraw(watched);
    }
    // The host's network is being set up again: nothing fights for a floating address.
    if (event.kind !== 'carrier' && !here.some(isHeld)) {
      for (const watched of here) watched.restoredAt = [];
    }
    switch (event.kind) {
      case 'address-gone': {
        const gone = here.filter(isHeld);
        // A monitor may have been faster than the event.
        const isOld = gone.some(({ restoredAt }) => isRecent(restoredAt.at(-1)));
        if (event.isCertain && !isOld) for (const watched of gone) void this.#restore(watched);
        else void this.#restoreMissing(gone);
        return;
      }
      case 'address-new':
        if (here.some(isHeld)) return;
        this.#options.onNetwork();
        for (const watched of here) void this.#resume(watched);
        return;
      case 'address-second':
        // The host's own address came after a floating one, behind which it must not stay: setting one puts them in order.
        if (!here.some(isHeld)) this.#setFirst(here);
        return;
      case 'carrier':
        this.#carrier(event.device, event.isThere, here);
    }
  }

  /** The host's own address will not return to the former name. The next start finds the new one. */
  #renamed(here: readonly Watched[], to: string): void {
    for (const watched of here) {
      const { held } = watched;
      this.#drop(watched);
      this.#options.onGone(held, `${held.device}, which had ${held.address}, is now ${to}`);
    }
    this.#options.onCarrier();
  }

  #setFirst(here: readonly Watched[]): void {
    const first = here.find(({ held }) => isIPv4(held.address));
    if (first !== undefined) void this.#options.heart.setAddress(first.held, first.gate);
  }

  #carrier(device: string, isThere: boolean, here: readonly Watched[]): void {
    const { announcements, onDoubt, onNetwork, onCarrier } = this.#options;
    onCarrier();
    void this.#restoreMissing(here.filter(({ held }) => held.virtualMac !== undefined));
    const held = here.map((watched) => watched.held);
    if (isThere) {
      const present = here.filter(this.#isPresent);
      announcements.announce(present.map((watched) => watched.held));
      for (const { waiting } of here) waiting?.refresh();
      onNetwork();
    }
    const what = isThere ? 'has a carrier again' : 'has lost its carrier';
    for (const instance of new Set(held.map((item) => item.instance))) {
      onDoubt(instance, `${device} ${what}`);
    }
  }

  async #restoreMissing(watched: readonly Watched[]): Promise<void> {
    if (watched.length === 0) return;
    const devices = await this.#options.devices.look().catch(() => undefined);
    if (devices === undefined) return; // The next monitor reports that ip(8) does not work.
    const isThere = ({ held }: Watched): boolean =>
      devices.some(
        ({ name, addresses }) =>
          name === held.device && addresses.some(({ address }) => address === held.address),
      );
    for (const item of watched) item.isOff = isSwitchedOff(item.held, devices);
    const missing = watched.filter((item) => item.isOff || !isThere(item));
    await Promise.all(missing.map((item) => this.#restore(item)));
  }

  #restore(watched: Watched): Promise<void> {
    watched.restoring ??= this.#setAgain(watched).finally(() => {
      watched.restoring = undefined;
    });
    return watched.restoring;
  }

  /**
   * The next renewal by the heart would restore the address anyway. It is done immediately, and resources that depend
   * on the address are not restarted.
   */
  async #setAgain(watched: Watched): Promise<void> {
    const { held, gate, isOff } = watched;
    const isFollowed = (): boolean =>
      this.#watched.get(keyOf(held)) === watched && gate !== this.#pausedGate;
    if (isFollowed() && (await this.#lacksOwn(watched))) return await this.#wait(watched);
    if (!isFollowed()) return;
    const hasWaited = watched.waiting !== undefined;
    clearTimeout(watched.waiting);
    watched.waiting = undefined;
    const now = performance.now();
    const recent = watched.restoredAt.filter((at) => at > now - restoreWindowMs);
    watched.restoredAt = [...recent, now];
    const error =
      recent.length < restoresMax
        ? await this.#options.heart.setAddress(held, gate)
        : await this.#giveUp(held);
    if (!isFollowed()) return; // It was stopped or paused meanwhile.
    if (error === undefined) {
      this.#options.announcements.announce([held]);
      this.#reports.add(held, isOff);
      // A monitor may have called it degraded.
      if (hasWaited) this.#options.onDoubt(held.instance, `${held.address} is set again`);
    } else {
      this.#drop(watched);
      this.#options.onGone(held, `${held.address} was removed from ${held.device}: ${error}`);
    }
  }

  /** The heart must let go of the address too, or its next renewal would set it again. Returns the reason. */
  async #giveUp(held: HeldAddress): Promise<string> {
    await this.#options.heart.removeAddress(held);
    return `removed ${restoresMax} times within a minute`;
  }

  /** Whether the device has lost the host's own address, too. */
  async #lacksOwn({ held, hadOwn }: Watched): Promise<boolean> {
    if (!hadOwn) return false;
    const devices = await this.#options.devices.look().catch(() => undefined);
    return devices !== undefined && !hasOwnAddress(held, devices);
  }

  /** The heart lets go of the address meanwhile: its next renewal would set it. */
  async #wait(watched: Watched): Promise<void> {
    const { held } = watched;
    if (watched.waiting !== undefined || this.#watched.get(keyOf(held)) !== watched) return;
    watched.waiting = setTimeout(() => void this.#endWait(watched), ownAddressMaxMs).unref();
    await this.#options.heart.removeAddress(held);
  }

  /** The host's own address does not come: the floating one is restored alone, unless the device is down. */
  async #endWait(watched: Watched): Promise<void> {
    const devices = await this.#options.devices.look().catch(() => []);
    if (watched.waiting === undefined) return;
    if (findDevice(watched.held.device, devices)?.hasCarrier === false) {
      watched.waiting.refresh();
      return;
    }
    watched.hadOwn = false;
    await this.#resume(watched);
  }

  /** The device has another address: it may be the one that is waited for. */
  async #resume(watched: Watched): Promise<void> {
    await watched.restoring;
    if (watched.waiting !== undefined) await this.#restore(watched);
  }

  /** The device has lost an address of the host just after this one was restored. */
  async #withdraw(watched: Watched): Promise<void> {
    await watched.restoring;
    if (await this.#lacksOwn(watched)) await this.#wait(watched);
  }

  #drop(watched: Watched): void {
    clearTimeout(watched.waiting);
    watched.waiting = undefined;
    this.#watched.delete(keyOf(watched.held));
  }
}

/** The macvlan is the cluster's own, and the heart switches it on when it sets an address. The device below belongs to the host. */
function isSwitchedOff({ device, virtualMac }: HeldAddress, devices: readonly Device[]): boolean {
  if (virtualMac === undefined) return false;
  return (
    findDevice(device, devices)?.isUp === false &&
    findDevice(virtualMac.parent, devices)?.isUp === true
  );
}

/** Events of the kernel are read within this time. */
const eventDelayMs = 1000;

function isRecent(at: number | undefined): boolean {
  return at !== undefined && performance.now() - at < eventDelayMs;
}

function keyOf({ instance, address }: HeldAddress): string {
  return `${instance} ${address}`;
}
