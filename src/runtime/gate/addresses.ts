import { writeFileSync } from 'node:fs';
import type { InstanceId } from '../../model/ids.ts';
import { addressIdentity } from '../../model/network/address-identity.ts';
import { Network } from '../kernel/network.ts';
import type { RouteFiles } from '../routes/route-files.ts';
import {
  allForms,
  deletionOf,
  detachCommands,
  type Form,
  forgetRoute,
  formsOf,
  hasNetwork,
  holdCommands,
  isDisordered,
  networksOf,
  releaseCommands,
  reorderCommands,
  settleCommands,
  takeCommands,
} from './address-forms.ts';
import { type Device, findDevice, isFloating } from './devices.ts';
import { readText } from './proc.ts';

/** A floating IP as it is on a device; the same fields as the heart's own type. */
export interface HeldAddress {
  readonly instance: InstanceId;
  readonly address: string;
  readonly prefix: number;
  readonly device: string;
  /** Set if `device` is a macvlan that moves with the address (`mac-addresses.ts`). */
  readonly virtualMac?: { readonly mac: string; readonly parent: string } | undefined;
  readonly label?: string | undefined;
  /** Packets reach it by a route (`via`), so the neighbours are neither asked for it nor informed of it. */
  readonly isRouted?: true | undefined;
  /** Another program may have set it without a lifetime: it is set or removed all the same. */
  readonly takes?: true | undefined;
}

/** An address that could not be removed, and the kernel's words. */
export interface LeftAddress {
  readonly held: HeldAddress;
  readonly error: string;
}

export type AddressDone = (error: string | undefined) => void;

interface Setting {
  readonly held: HeldAddress;
  readonly done: AddressDone;
}

interface Removal {
  readonly held: readonly HeldAddress[];
  readonly done: (left: readonly LeftAddress[]) => void;
}

/** After this number of looks with the same result, … */
const STEADY_LOOKS = 20;
/** … only one in this number of renewals is followed by a look, whose answer wakes the heart. */
const RENEWALS_PER_LOOK = 4;

/**
 * The floating IPs of this node, set by the heart alone. The kernel ends each by itself one to two
 * seconds after its last renewal (it looks at most once a second), so that a host that is frozen as a
 * whole stops answering. Renew about every 300 ms.
 *
 * They are not the source of what the host sends: in IPv4 they stay behind the host's own addresses
 * (`address-forms.ts`), in IPv6 they have a preferred lifetime of 0.
 *
 * Each change begins with a look at the addresses of their devices; what is asked meanwhile waits for its end.
 */
export class Addresses {
  readonly #network: Network;
  readonly #routeFiles: RouteFiles | undefined;
  #settings: Setting[] = [];
  #removals: Removal[] = [];
  #releases: { readonly held: readonly HeldAddress[]; readonly done: AddressDone }[] = [];
  /** The renewal that waits for the kernel. A newer one replaces it, and a removal takes its addresses out. */
  #renewal: { readonly held: readonly HeldAddress[]; readonly forMs: number } | undefined;
  /** Addresses of the last renewal, until the host was looked at after it. */
  #renewed: readonly HeldAddress[] = [];
  /** The devices that this renewal went by. */
  #renewedFor: readonly Device[] = [];
  /** The devices as they were at the last look. */
  #devices: readonly Device[] = [];
  /** The result of the last looks after renewals, how often in a row, and the renewals since the last one. */
  #steady = { shown: '', looks: 0, renewals: 0 };
  #isAtWork = false;
  #isClosed = false;
  /** Addresses that were set here and not removed since, by `addressIdentity` like all sets here. */
  readonly #held = new Map<string, HeldAddress>();
  /** Addresses that are to be set: one may turn out to be the host's own. */
  readonly #asked = new Set<string>();
  /** Networks that have a route of ours; undefined: the heart before this one may have left some. */
  #routed: Set<string> | undefined;

  constructor(network: Network = new Network(), routeFiles?: RouteFiles) {
    this.#routeFiles = routeFiles;
    this.#network = network;
  }

  /** Makes ready, so that the first address is set without delay. */
  start(): void {
    this.#network.someDevices(['lo']).catch(() => {});
  }

  /**
   * Sets or renews an address; `done` gets the error of the kernel. An address that the configuration of the host has
   * set is refused.
   */
  set(held: HeldAddress, done: AddressDone): void {
    this.#asked.add(addressIdentity(held));
    this.#settings.push({ held, done });
    this.#work();
  }

  /** Takes an address away, a link-local one from its device and any other from all. One that is not there is no error. */
  remove(held: HeldAddress, done: AddressDone): void {
    this.removeAll([held], ([left]) => done(left?.error));
  }

  /** Takes addresses away in one go, because there may be hundreds. `done` gets those that may still be there. */
  removeAll(held: readonly HeldAddress[], done: (left: readonly LeftAddress[]) => void): void {
    this.#removals.push({ held, done });
    // Removals go first: what was asked for before one must not be set after it, when the lease may have ended.
    this.#settings = this.#withoutLeaving(this.#settings);
    const leaving = new Set(held.map(addressIdentity));
    this.#renewal &&= {
      ...this.#renewal,
      held: this.#renewal.held.filter((it) => !leaving.has(addressIdentity(it))),
    };
    this.#work();
  }

  /**
   * Gives addresses a new second to live, or as many as `forMs` needs. It does not wait for a look at the host: should the
   * lease end meanwhile, they would be renewed without it. Only what an earlier heart has set is looked at first, as when
   * it is set.
   */
  renew(held: readonly HeldAddress[], forMs: number = 0): void {
    const known = held.filter((item) => this.#held.has(addressIdentity(item)));
    if (known.length > 0) {
      this.#postRenewal(known, forMs);
      this.#steady.renewals += 1;
      const isSteady =
        this.#steady.looks >= STEADY_LOOKS && this.#steady.renewals < RENEWALS_PER_LOOK;
      this.#renewed = isSteady ? [] : known;
      this.#renewedFor = this.#devices;
    }
    const isAsked = (item: HeldAddress): boolean =>
      this.#held.has(addressIdentity(item)) || this.#asked.has(addressIdentity(item));
    for (const item of held) if (!isAsked(item)) this.set(item, () => {});
    this.#work();
  }

  /** Makes those permanent that are set, and holds them no longer. */
  release(held: readonly HeldAddress[], done: AddressDone): void {
    this.#releases.push({ held, done });
    this.#work();
  }

  /** What was asked for before is still carried out. */
  close(): void {
    this.#isClosed = true;
    void this.#network.close();
  }

  #postRenewal(held: readonly HeldAddress[], forMs: number): void {
    const isPosted = this.#renewal !== undefined;
    const renewal = { held, forMs };
    this.#renewal = renewal;
    if (isPosted) return;
    let hasBegun = false;
    this.#network
      .change(() => {
        const newest = this.#renewal ?? renewal;
        [this.#renewal, hasBegun] = [undefined, true];
        const { commands, routes } = holdCommands(newest.held, this.#devices, newest.forMs);
        return [...commands, ...routes.values()];
      })
      .catch(() => {
        if (!hasBegun) this.#renewal = undefined; // No socket could be opened, so the next renewal tries again.
      });
  }

  #work(): void {
    if (this.#isAtWork) return;
    if (this.#removals.length + this.#settings.length > 0) this.#steady.looks = 0;
    const job = this.#nextJob();
    if (job === undefined) return;
    this.#isAtWork = true;
    void job().then(() => {
      this.#isAtWork = false;
      this.#work();
    });
  }

  /** A job answers its requests itself, also if the kernel cannot be asked. */
  #nextJob(): (() => Promise<void>) | undefined {
    if (this.#removals.length > 0) return () => this.#remove(this.#removals.splice(0));
    if (this.#settings.length > 0) return () => this.#set(this.#settings.splice(0));
    if (this.#releases.length > 0) return () => this.#release();
    if (this.#renewed.length === 0 || this.#isClosed) return undefined;
    return () => this.#look().catch(() => {});
  }

  async #release(): Promise<void> {
    const releases = this.#releases.splice(0);
    const held = releases.flatMap((release) => release.held);
    for (const item of held) this.#held.delete(addressIdentity(item));
    this.#renewed = [];
    const error = await this.#devicesFor(held)
      .then(async (devices) => {
        const { commands, cleanups } = releaseCommands(held, devices);
        const errors = await this.#network.change([...commands, ...cleanups]);
        return errors.entries().find(([at]) => at < commands.length)?.[1];
      })
      .catch(reasonOf);
    for (const { done } of releases) done(error);
  }

  async #set(settings: readonly Setting[]): Promise<void> {
    for (const device of new Set(settings.map(({ held }) => held.device))) keepSecondaries(device);
    const devices = await this.#devicesFor(settings.map(({ held }) => held)).catch(reasonOf);
    if (typeof devices === 'string') {
      for (const setting of settings) this.#answer(setting, devices);
      return;
    }
    this.#devices = devices;
    const wanted = this.#withoutLeaving(settings).filter(({ held, done }) => {
      const isOurs = held.takes === true || this.#held.has(addressIdentity(held));
      const device = isOurs ? undefined : ownDevice(held, devices);
      if (device === undefined) this.#held.set(addressIdentity(held), held);
      else done(`${held.address} is a static address of this host (${device})`);
      this.#asked.delete(addressIdentity(held));
      return device === undefined;
    });
    const places = wanted.map(({ held }) => held);
    const { commands } = holdCommands(places, devices);
    const { routes } = holdCommands([...this.#held.values()], devices);
    for (const network of routes.keys()) this.#routed?.add(network);
    const order = devices.filter(isDisordered).flatMap((device) => reorderCommands(device));
    const taken = takeCommands(
      places.filter(({ takes }) => takes),
      devices,
    );
    this.#network.post(detachCommands(places, devices));
    const there = new Set(allForms(devices).map(({ address }) => address));
    const returning = places.filter(({ address }) => !there.has(address));
    // The routes have their source again before a paused service continues.
    const sources = this.#routeFiles?.commands('with', returning) ?? [];
    const errors = await this.#network
      .change([...commands, ...taken, ...routes.values(), ...order, ...sources])
      .catch(reasonOf);
    for (const [at, setting] of wanted.entries())
      this.#answer(setting, typeof errors === 'string' ? errors : errors.get(at));
  }

  #answer({ held, done }: Setting, error: string | undefined): void {
    this.#asked.delete(addressIdentity(held));
    if (error !== undefined) this.#held.delete(addressIdentity(held));
    done(error);
  }

  /** Answers those whose address is to be taken away, and leaves them out. */
  #withoutLeaving(settings: readonly Setting[]): Setting[] {
    const leaving = new Set(this.#removals.flatMap(({ held }) => held.map(addressIdentity)));
    return settings.filter(({ held, done }) => {
      if (!leaving.has(addressIdentity(held))) return true;
      this.#asked.delete(addressIdentity(held));
      done('it was taken away again');
      return false;
    });
  }

  async #remove(removals: readonly Removal[]): Promise<void> {
    const all = removals.flatMap(({ held }) => held);
    const leaving = new Set(all.map(addressIdentity));
    for (const held of all) if (held.takes) this.#held.set(addressIdentity(held), held);
    const { left, error } = await this.#delete(all, leaving).catch((failure: unknown) => ({
      left: leaving,
      error: reasonOf(failure),
    }));
    for (const address of leaving) if (!left.has(address)) this.#held.delete(address);
    for (const { held, done } of removals) {
      const standing = held.filter((item) => left.has(addressIdentity(item)));
      done(standing.map((item) => ({ held: item, error })));
    }
  }

  /** Returns all our addresses that the host has afterwards, and the first error. */
  async #delete(
    all: readonly HeldAddress[],
    leaving: ReadonlySet<string>,
    seen?: readonly Device[],
  ): Promise<{ readonly left: ReadonlySet<string>; readonly error: string }> {
    const devices = seen ?? (await this.#devicesFor(all));
    const order = devices
      .filter(isDisordered)
      .flatMap((device) => reorderCommands(device, leaving));
    const forms = allForms(devices).filter((it) => this.#isOurs(it));
    const renamed = this.#renamed(all, forms, devices);
    const deleted = forms.filter((it) => leaving.has(addressIdentity(it)) || renamed.includes(it));
    const staying = [...this.#held.values()].filter((it) => !leaving.has(addressIdentity(it)));
    const { routes } = holdCommands(staying, devices);
    const outcome = Promise.all([
      this.#network.change([...routes.values(), ...order, ...deleted.map(deletionOf)]),
      this.#devicesFor(all),
    ]);
    // These changes come after the answer to the removal, so the end of a lease does not wait for them.
    this.#network.post(this.#routeFiles?.commands('without', deleted) ?? []);
    const [errors, after] = await outcome;
    const [error = 'still there'] = errors.values();
    const there = allForms(after).filter((it) => this.#isOurs(it));
    // Another device has the address too, which only shows when it has left its own.
    const isUnseen = (it: Form): boolean =>
      leaving.has(addressIdentity(it)) && findDevice(it.device, devices) === undefined;
    if (seen === undefined && there.some(isUnseen)) return await this.#delete(all, leaving, after);
    return { left: new Set(there.map(addressIdentity)), error };
  }

  /** The devices of these addresses and of all that are held. Another program may have set its address on several devices. */
  #devicesFor(asked: readonly HeldAddress[]): Promise<readonly Device[]> {
    if (asked.some((it) => it.takes && !this.#held.has(addressIdentity(it))))
      return this.#network.devices();
    return this.#network.devicesOf([...asked, ...this.#held.values()]);
  }

  /** The forms of leaving addresses whose device has another name now, which gives a link-local one another identity. */
  #renamed(
    leaving: readonly HeldAddress[],
    forms: readonly Form[],
    devices: readonly Device[],
  ): readonly Form[] {
    const isHeld = (it: HeldAddress | Form): boolean => this.#held.has(addressIdentity(it));
    const lost = leaving.filter((it) => isHeld(it) && findDevice(it.device, devices) === undefined);
    return forms.filter((it) => !isHeld(it) && lost.some(({ address }) => address === it.address));
  }

  /** After a renewal: the host may have lost its own address, or have one again. */
  async #look(): Promise<void> {
    const renewed = this.#renewed;
    const renewedFor = this.#renewedFor;
    const networks = networksOf(renewed);
    const names = new Set(renewed.filter(hasNetwork).map(({ device }) => device));
    this.#renewed = [];
    if (names.size === 0) return;
    this.#devices = await this.#network.someDevices(names);
    this.#noteLook(this.#devices.length < names.size);
    if (this.#devices.some(isDisordered)) return await this.#reorder();
    const { routes } = holdCommands([...this.#held.values()], this.#devices);
    const former = [...(this.#routed ?? networks)].filter((network) => !routes.has(network));
    this.#routed = new Set(routes.keys());
    // Only of those that the renewal has set behind an address of the host: nothing is extended here.
    const settled = settleCommands(renewed, renewedFor, this.#devices);
    this.#network.post([...settled, ...former.map(forgetRoute)]);
  }

  /** Lifetimes are left out, because those of DHCP count down. */
  #noteLook(hasFailed: boolean): void {
    const shown = this.#devices
      .flatMap(({ name, addresses }) =>
        addresses.map(({ address, prefix }) => `${name} ${address}/${prefix}`),
      )
      .join();
    const isSame = !hasFailed && shown === this.#steady.shown;
    this.#steady = { shown, looks: isSame ? this.#steady.looks + 1 : 0, renewals: 0 };
  }

  /** Puts the host's own addresses first again. */
  async #reorder(): Promise<void> {
    const order = (await this.#devicesFor([])).flatMap((device) => reorderCommands(device));
    // The host may have no address there: so neighbours are reached all the while.
    const { routes } = holdCommands([...this.#held.values()], []);
    for (const network of routes.keys()) this.#routed?.add(network);
    await this.#network.change([...routes.values(), ...order]);
    this.#devices = await this.#devicesFor([]);
  }

  #isOurs(it: Form): boolean {
    return isFloating(it) || this.#held.has(addressIdentity(it));
  }
}

/** The device that has an address by the host's own configuration. */
function ownDevice(held: HeldAddress, devices: readonly Device[]): string | undefined {
  return formsOf(held, devices).find((it) => !isFloating(it))?.device;
}

/** For a request that has not reached the kernel, or whose answer is incomplete. */
export function reasonOf(failure: unknown): string {
  return `the kernel cannot be asked: ${(failure as Error).message}`;
}

/**
 * Without this the kernel, when the first address of a network goes, takes its secondary ones with
 * it: floating IPs would be away for a moment whenever the host's own address is set again.
 */
function keepSecondaries(device: string): void {
  const path = `/proc/sys/net/ipv4/conf/${device}/promote_secondaries`;
  if (readText(path)?.trim() !== '0') return;
  try {
    writeFileSync(path, '1');
  } catch {
    // Not ours to write: then it stays as the host's owner wants it.
  }
}
