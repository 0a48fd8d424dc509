import { isIPv6 } from 'node:net';
import { addressIdentity } from '../../model/network/address-identity.ts';
import { macSettings } from '../../model/readiness/kernel-settings.ts';
import type { Network, NetworkChange } from '../kernel/network.ts';
import { ensureSetting } from '../kernel-settings.ts';
import type { RouteFiles } from '../routes/route-files.ts';
import { WorkQueue } from '../work-queue.ts';
import {
  type AddressDone,
  Addresses,
  type HeldAddress,
  type LeftAddress,
  reasonOf,
} from './addresses.ts';
import type { Device } from './devices.ts';

/**
 * Floating addresses, also those with a virtual MAC. Its macvlan device is made before the first of its addresses is set, and
 * deleted after the last one is removed, so it ends with the lease too.
 *
 * On a host whose processes stand still the addresses expire, and the device stays. It has nothing to answer for then, so the
 * switches learn the new place from the next owner.
 */
export class MacAddresses extends Addresses {
  readonly #network: Network;
  /** The addresses with a virtual MAC that are set, or are about to be. */
  readonly #users = new Map<string, HeldAddress>();
  /** The devices that are being made, by name and family: hundreds of addresses may wait for one. */
  readonly #making = new Map<string, Promise<string | undefined>>();
  readonly #queue = new WorkQueue();

  constructor(network: Network, routeFiles?: RouteFiles) {
    super(network, routeFiles);
    this.#network = network;
  }

  override set(held: HeldAddress, done: AddressDone): void {
    if (held.virtualMac === undefined) return super.set(held, done);
    this.#users.set(addressIdentity(held), held);
    const ended: AddressDone = (error) => {
      if (error === undefined) return done(undefined);
      if (this.#users.get(addressIdentity(held)) === held)
        this.#users.delete(addressIdentity(held));
      void this.#queue.run(() => this.#deleteUnused([held])).then(() => done(error));
    };
    void this.#made(held).then((error) => {
      if (!this.#users.has(addressIdentity(held))) done('it was taken away again');
      else if (error === undefined) super.set(held, ended);
      else ended(error);
    });
  }

  override removeAll(
    held: readonly HeldAddress[],
    done: (left: readonly LeftAddress[]) => void,
  ): void {
    // A restarted agent does not know the device of an address.
    const known = held.map((item) => this.#users.get(addressIdentity(item)) ?? item);
    const virtual = known.filter(({ virtualMac }) => virtualMac !== undefined);
    if (virtual.length === 0) return super.removeAll(held, done);
    for (const item of virtual) this.#users.delete(addressIdentity(item));
    super.removeAll(held, (left) => {
      void this.#queue
        .run(() => this.#deleteUnused(virtual))
        .then((more) => done([...left, ...more]));
    });
  }

  #made(held: HeldAddress): Promise<string | undefined> {
    const key = `${held.device} ${isIPv6(held.address)}`;
    const making =
      this.#making.get(key) ??
      this.#queue.run(() => {
        this.#making.delete(key);
        return this.#make(held);
      });
    this.#making.set(key, making);
    return making;
  }

  /** A device that is there already is used, also one that keepalived has made. The result is an error. */
  async #make(held: HeldAddress): Promise<string | undefined> {
    const { device, virtualMac: { mac, parent } = { mac: '', parent: '' } } = held;
    const found = (await this.#macvlans([held]))?.find(({ name }) => name === device);
    if (found === undefined) {
      const error = await this.#errorOf([{ kind: 'add-macvlan', device, parent, mac }]);
      if (error !== undefined) return `the macvlan device cannot be made on ${parent}: ${error}`;
      // With IPv6 it would send reports of multicast groups, from which switches learn.
      ensureSetting({ path: `net/ipv6/conf/${device}/disable_ipv6`, value: '1' });
    } else if (found.mac !== mac || found.parent !== parent) {
      return `that device has ${found.mac} on ${found.parent}, not ${mac} on ${parent}: set another mac-device`;
    }
    // The agent reports a setting that stays wrong.
    for (const setting of macSettings(device, parent, isIPv6(held.address))) ensureSetting(setting);
    return await this.#errorOf([{ kind: 'link-up', device }]);
  }

  /** The result has the addresses whose MAC may still be in use. */
  async #deleteUnused(held: readonly HeldAddress[]): Promise<readonly LeftAddress[]> {
    const used = new Set([...this.#users.values()].map(({ device }) => device));
    const unused = held.filter(({ device }) => !used.has(device));
    if (unused.length === 0) return [];
    const isMeant = ({ name, mac, parent }: Device): boolean =>
      unused.some(
        ({ device, virtualMac: own }) =>
          device === name && own?.mac === mac && own?.parent === parent,
      );
    const names = (await this.#macvlans(unused))?.filter(isMeant).map(({ name }) => name);
    const each = (kind: 'link-down' | 'delete-link'): readonly NetworkChange[] =>
      (names ?? []).map((device) => ({ kind, device }));
    const error = names ? await this.#errorOf(each('link-down')) : 'the kernel lists no devices';
    // The kernel needs tens of milliseconds to delete a device. One that is down does no harm meanwhile.
    this.#network.post(each('delete-link'));
    return error === undefined ? [] : unused.map((item) => ({ held: item, error }));
  }

  /** The devices of these addresses that exist and are macvlans. Undefined: the kernel cannot be asked. */
  async #macvlans(held: readonly HeldAddress[]): Promise<readonly Device[] | undefined> {
    const names = [...new Set(held.map(({ device }) => device))];
    const asked = Promise.all(names.map((name) => this.#network.named(name)));
    const links = await asked.catch(() => undefined);
    return links?.flatMap((link) => (link?.kind === 'macvlan' ? [link] : []));
  }

  #errorOf(changes: readonly NetworkChange[]): Promise<string | undefined> {
    return this.#network.change(changes).then((errors) => [...errors.values()][0], reasonOf);
  }
}
