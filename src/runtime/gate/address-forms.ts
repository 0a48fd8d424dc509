import { isIPv6 } from 'node:net';
import { addressIdentity } from '../../model/network/address-identity.ts';
import { networkOf } from '../../model/network/networks.ts';
import { broadcastOf } from '../kernel/address-bytes.ts';
import type { DeviceChange, SetAddress } from '../kernel/device-messages.ts';
import type { NetworkChange } from '../kernel/network.ts';
import { ownProtocol, type RouteChange } from '../routes/route.ts';
import { type Device, type DeviceAddress, findDevice, isFloating } from './devices.ts';

/*
 * Of the IPv4 addresses of one network on a device the kernel makes the oldest one the primary: the source of what the
 * host sends. When that is removed, the others go with it, unless `promote_secondaries` is set. So a floating address
 * joins a network only behind an address of the host itself. Where the host has none, it is set alone, as ADDRESS/32
 * with a route of its own, so that the host's address is the primary one whenever it comes (ifup, DHCP).
 *
 * The same holds if the host has its address with another prefix length. A longer prefix wins over every metric, so there
 * is no route for a part of the host's own network; and the route for a wider one has the host's address as its source.
 */

/** A floating address, the prefix length of its network, and its device. */
export interface Place {
  readonly address: string;
  readonly prefix: number;
  readonly device: string;
  /** For IPv4. */
  readonly label?: string | undefined;
  /** Set if the device is that of a virtual MAC. */
  readonly virtualMac?: object | undefined;
}

export interface Holding {
  /** One for each address, in order. */
  readonly commands: readonly SetAddress[];
  /**
   * The routes by network and device: the route of ours without which floating addresses that are alone there
   * would reach no neighbour.
   */
  readonly routes: ReadonlyMap<string, RouteChange>;
}

/** Our routes stand behind every route that the host has itself. */
const ROUTE_METRIC = 1_000_000;
const ADDRESS_METRIC = 1_000_001;

/**
 * Gives floating addresses a new second to live, or as many as `forMs` needs, each in the form that suits the host as it
 * is now.
 */
export function holdCommands(
  held: readonly Place[],
  devices: readonly Device[],
  forMs: number = 0,
): Holding {
  const seconds = Math.max(1, Math.ceil(forMs / 1000));
  const own = new Set(devices.flatMap(networksOfHost));
  const expiring = new Set(devices.filter(hasExpiringIpv6).map(({ name }) => name));
  const routes = new Map<string, RouteChange>();
  const seen = new Set<string>();
  const commands = held.map(({ address, prefix, device: asked, label }): SetAddress => {
    const device = findDevice(asked, devices)?.name ?? asked;
    const form = { ...expiringForm({ address, prefix, device }, seconds), label };
    // A route of the host with a lifetime (SLAAC) would get that of this address, unless their metrics differ.
    if (isIPv6(address))
      return { ...form, metric: expiring.has(device) ? ADDRESS_METRIC : undefined };
    const network = networkOn(device, address, prefix);
    if (own.has(network))
      return { ...form, broadcast: prefix < 31 ? broadcastOf(address, prefix) : undefined };
    if (prefix < 32 && !seen.has(network)) {
      seen.add(network);
      const source = routeSource({ address, prefix, device }, devices);
      if (source !== undefined) routes.set(network, ownRoute('replace', network, source));
    }
    return { ...form, prefix: 32 };
  });
  return { commands, routes };
}

function hasExpiringIpv6({ addresses }: Device): boolean {
  return addresses.some(
    (it) => it.lifetimeS !== undefined && !isFloating(it) && isIPv6(it.address),
  );
}

/** The sender on the route to the network of an address that is alone; undefined: the host has a route that contains it. */
function routeSource(place: Place, devices: readonly Device[]): string | undefined {
  const own = overlappingOwn(place, devices);
  if (own.some(({ prefix }) => prefix <= place.prefix)) return undefined;
  return own[0]?.address ?? place.address;
}

/** The addresses of the host on the device of a place whose networks contain its network, or lie in it. */
export function overlappingOwn(
  { address, prefix, device }: Place,
  devices: readonly Device[],
): readonly DeviceAddress[] {
  return (findDevice(device, devices)?.addresses ?? []).filter((it) => {
    if (isFloating(it) || isIPv6(it.address) !== isIPv6(address)) return false;
    const shorter = Math.min(prefix, it.prefix);
    return networkOf(it.address, shorter) === networkOf(address, shorter);
  });
}

/** Whether its network has room for other addresses: IPv4 with a prefix below 32. */
export function hasNetwork({ address, prefix }: Place): boolean {
  return !isIPv6(address) && prefix < 32;
}

/** The IPv4 networks of places, as `routes` names them. */
export function networksOf(held: readonly Place[]): readonly string[] {
  return held
    .filter(hasNetwork)
    .map(({ address, prefix, device }) => networkOn(device, address, prefix));
}

/** With its prefix, an address on a macvlan gets a route to the network. The metric 0 would win over the route of the host. */
function metricOf(place: Place): number | undefined {
  return place.virtualMac !== undefined && hasNetwork(place) ? ADDRESS_METRIC : undefined;
}

/** It is preferred for a second at most, which shows who has set it (`isFloating`). */
function expiringForm({ address, prefix, device }: Place, lifetimeS: number = 1): SetAddress {
  const preferredS = isIPv6(address) ? 0 : 1;
  return { kind: 'set-address', address, prefix, device, lifetimeS, preferredS };
}

/** The form that other programs set. An IPv6 address still is no source of what the host sends. */
export function permanentForm({ address, prefix, device }: Place): SetAddress {
  const preferredS = isIPv6(address) ? 0 : undefined;
  return { kind: 'set-address', address, prefix, device, preferredS };
}

export function deletionOf({ address, prefix, device }: Place): DeviceChange {
  return { kind: 'delete-address', address, prefix, device };
}

/** `network`: as `networkOn` names it. */
function ownRoute(verb: RouteChange['verb'], network: string, source?: string): RouteChange {
  const [destination = '', device] = network.split(' dev ');
  const slot = { isIpv6: false, table: 'main', destination, metric: String(ROUTE_METRIC) };
  const path = `dev ${device} scope link`;
  return { kind: 'route', verb, route: { ...slot, protocol: ownProtocol, source, device, path } };
}

/**
 * Removes the form that floating addresses had alone, from those that a renewal has set behind an address of the host.
 * @param before the devices that the renewal went by
 */
export function settleCommands(
  renewed: readonly Place[],
  before: readonly Device[],
  now: readonly Device[],
): readonly DeviceChange[] {
  const former = new Set(before.flatMap(networksOfHost));
  const own = new Set(now.flatMap(networksOfHost).filter((network) => former.has(network)));
  const behind = renewed.filter(hasNetwork).filter(({ address, prefix, device }) => {
    const name = findDevice(device, now)?.name ?? device;
    return own.has(networkOn(name, address, prefix));
  });
  const settled = new Set(behind.map(({ address }) => address));
  return now.flatMap(({ name, addresses }) => {
    const alone = addresses.filter((it) => it.prefix === 32 && settled.has(it.address));
    return alone.map(({ address }) => deletionOf({ address, prefix: 32, device: name }));
  });
}

/**
 * To be run before permanent IPv6 addresses get a lifetime. The kernel would give that lifetime to the route of their network
 * too, even if an address of the host needs the route.
 */
export function detachCommands(
  places: readonly Place[],
  devices: readonly Device[],
): readonly DeviceChange[] {
  return places
    .flatMap((place) => (isIPv6(place.address) ? formsOf(place, devices) : []))
    .filter(({ lifetimeS }) => lifetimeS === undefined)
    .map((form) => ({ ...expiringForm(form), isWithoutRoute: true }));
}

/** Gives a lifetime to the permanent forms of addresses that another program has set, so that none outlasts the lease. */
export function takeCommands(
  taken: readonly Place[],
  devices: readonly Device[],
): readonly DeviceChange[] {
  return taken.flatMap((place) =>
    formsOf(place, devices)
      .filter((form) => !isFloating(form))
      .map((form) => ({ ...expiringForm(form), metric: metricOf(place) })),
  );
}

/**
 * Makes floating addresses permanent, each with the prefix length of its network, as other programs set them. None is missing
 * meanwhile, and none is set that was not there. The `cleanups` may fail.
 */
export function releaseCommands(
  held: readonly Place[],
  devices: readonly Device[],
): { readonly commands: readonly SetAddress[]; readonly cleanups: readonly NetworkChange[] } {
  const present = held.flatMap((place) => {
    const forms = formsOf(place, devices);
    const [first] = forms;
    return first === undefined ? [] : [{ ...place, device: first.device, forms }];
  });
  const commands = present.map((place) => ({ ...permanentForm(place), metric: metricOf(place) }));
  const others = present.flatMap(({ prefix, forms }) =>
    forms.filter((form) => form.prefix !== prefix).map(deletionOf),
  );
  return { commands, cleanups: [...others, ...networksOf(present).map(forgetRoute)] };
}

/** An address as a device has it. */
export type Form = DeviceAddress & { readonly device: string };

export function allForms(devices: readonly Device[]): readonly Form[] {
  return devices.flatMap(({ name: device, addresses }) =>
    addresses.map((it) => ({ ...it, device })),
  );
}

export function formsOf(place: Place, devices: readonly Device[]): readonly Form[] {
  return devices
    .flatMap(({ name: device, addresses }) =>
      addresses.filter((it) => it.address === place.address).map((it) => ({ ...it, device })),
    )
    .filter((form) => addressIdentity(form) === addressIdentity(place));
}

/** Removes the route of a network in which floating addresses were alone. */
export function forgetRoute(network: string): RouteChange {
  return ownRoute('del', network);
}

/** Whether a floating address is the primary one of its network: its removal may take others with it. */
export function isDisordered({ addresses }: Device): boolean {
  return addresses.some(isFloatingPrimary);
}

/**
 * Sets the floating addresses of such a network alone, but for those that leave, so that the oldest address of the host
 * becomes the primary one. No floating address is missing meanwhile. Where the kernel removes the host's own ones with
 * the former primary, the next commands set them again; otherwise these fail, because the addresses are there.
 */
export function reorderCommands(
  { name, addresses }: Device,
  leaving: ReadonlySet<string> = new Set(),
): readonly DeviceChange[] {
  const older = addresses.filter(({ address }) => !isIPv6(address));
  const key = ({ address, prefix }: DeviceAddress): string => networkOn(name, address, prefix);
  const disordered = new Set(older.filter(isFloatingPrimary).map(key));
  const found = older.filter((it) => disordered.has(key(it)));
  const floating = found.filter(isFloating);
  return [
    ...floating
      .filter(({ address }) => !leaving.has(address))
      .map(({ address, label }) => ({
        ...expiringForm({ address, prefix: 32, device: name }),
        label,
      })),
    ...floating.map((it) => deletionOf({ ...it, device: name })),
    ...found.filter((it) => !isFloating(it)).map((own) => additionOf(name, own)),
  ];
}

/** Networks in which the host has an address of its own that is the primary one. */
function networksOfHost({ name, addresses }: Device): readonly string[] {
  const own = addresses.filter((it) => isPrimary(it) && !isFloating(it));
  return own.map(({ address, prefix }) => networkOn(name, address, prefix));
}

function isFloatingPrimary(it: DeviceAddress): boolean {
  return isPrimary(it) && isFloating(it);
}

/** Whether it is the primary address of an IPv4 network that can have secondary ones. */
function isPrimary({ address, prefix, isSecondary }: DeviceAddress): boolean {
  return !isIPv6(address) && prefix < 32 && !isSecondary;
}

/** The kernel keeps the IPv4 addresses of a device apart by their network and its prefix length. */
function networkOn(device: string, address: string, prefix: number): string {
  return `${networkOf(address, prefix)} dev ${device}`;
}

function additionOf(device: string, own: DeviceAddress): SetAddress {
  const { address, prefix, broadcast, scope, label, lifetimeS } = own;
  const settings = { broadcast, scope, label, lifetimeS, preferredS: lifetimeS };
  return { kind: 'add-address', device, address, prefix, ...settings };
}
