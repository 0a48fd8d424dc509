import { isIPv4 } from 'node:net';
import { networkOf } from '../../model/network/networks.ts';
import { type Device, findDevice, isFloating } from '../gate/devices.ts';
import {
  commandsWith,
  commandsWithout,
  type DependentRoute,
  isSpare,
  routeCommand,
  spareOf,
  substituteOf,
} from './dependent-route.ts';
import { OwnRoutes } from './own-routes.ts';
import {
  directFirst,
  ownProtocol,
  type Route,
  type RouteChange,
  routeText,
  slotOf,
  targetOf,
} from './route.ts';

interface Entry {
  dependent: DependentRoute;
  /** The route was compared with a complete list, so its origin is known. */
  isSettled: boolean;
  /** The first thing that has happened since the route was last seen: its address went, or a program changed the route. */
  fate?: 'displaced' | 'changed' | undefined;
  /** The agent has put the substitute in place, perhaps just after the address returned. The reports of that are no change on purpose. */
  isSubstituted?: boolean | undefined;
}

/** Knows which routes depend on floating addresses, and which commands repair them. It changes nothing itself. */
export class RouteLedger {
  readonly #entries = new Map<string, Entry>();
  /** The same by `targetOf`, so that a report costs no more with thousands of routes. */
  readonly #byTarget = new Map<string, Set<Entry>>();
  readonly #own = new OwnRoutes();
  /** A stopped address stays here, because the report of a route can arrive after the stop. */
  readonly #addresses = new Map<string, 'held' | 'stopped'>();
  /** The device of each floating address that has no address of the host beside it. With its last IPv4 address a device loses all routes. */
  readonly #bareDevices = new Map<string, string>();
  /** The substitutes that a stop is deleting. Their reports may come after that, and say nothing about the routes of the host. */
  readonly #discarded = new Set<string>();
  #hasList = false;

  constructor(saved: readonly DependentRoute[]) {
    for (const dependent of saved) {
      this.#add({ dependent, isSettled: true });
      this.#addresses.set(dependent.address, 'held');
    }
  }

  get dependents(): readonly DependentRoute[] {
    return [...this.#entries.values()].map(({ dependent }) => dependent);
  }

  /** Returns whether a route that exists already depends on one of the addresses, as after an adoption. */
  hold(
    places: readonly { readonly address: string; readonly device: string }[],
    devices: readonly Device[],
  ): boolean {
    const isNew = places.some(({ address }) => this.#addresses.get(address) !== 'held');
    for (const { address } of places) this.#addresses.set(address, 'held');
    for (const [device, own] of Map.groupBy(places, (it) => it.device)) {
      const isBare = this.#ownAddresses(device, devices).length === 0;
      for (const { address } of own) {
        if (isBare && isIPv4(address)) this.#bareDevices.set(address, device);
        else this.#bareDevices.delete(address);
      }
    }
    return isNew && this.#own.present.filter((route) => this.#note(route)).length > 0;
  }

  stop(address: string): void {
    if (this.#addresses.has(address)) this.#addresses.set(address, 'stopped');
    this.#bareDevices.delete(address);
  }

  /** The address belongs to the host or to another program from now on, and so do its routes. */
  release(address: string): void {
    this.#addresses.delete(address);
    this.#bareDevices.delete(address);
    for (const entry of this.#entries.values())
      if (entry.dependent.address === address) this.#forget(entry);
  }

  /** Takes a report of the kernel, and returns whether it concerns a dependent route. */
  routeChanged(route: Route, isDeleted: boolean): boolean {
    if (route.protocol === ownProtocol) return false;
    const text = routeText(route);
    if (isDeleted ? this.#discarded.delete(text) : this.#discarded.has(text)) return false;
    const near = this.#near(route);
    const same = this.#entries.get(text);
    if (isDeleted) {
      this.#own.remove(route);
      if (same !== undefined) same.fate ??= 'changed';
      return near.length > 0;
    }
    for (const it of near) if (slotOf(it.dependent.route) === slotOf(route)) it.fate ??= 'changed';
    if (same !== undefined && !same.isSubstituted) same.fate = undefined;
    if (this.#note(route) || near.length > 0) return true;
    this.#own.add(route);
    return false;
  }

  /** Takes a report of the kernel about any address, and returns whether it concerns a dependent route. */
  addressGone(address: string): boolean {
    let isConcerned = false;
    for (const entry of this.#entries.values()) {
      // The host's network is being reconfigured, and ifup fails if a route that it adds exists already.
      if (entry.dependent.ownAddress === address) entry.fate = 'changed';
      else if (entry.dependent.address === address) entry.fate ??= 'displaced';
      else continue;
      isConcerned = true;
    }
    return isConcerned;
  }

  /** Takes the complete state of the host, and returns the changes that it needs. */
  compare(all: readonly Route[], devices: readonly Device[]): readonly RouteChange[] {
    const routes = all.filter(({ protocol }) => protocol !== ownProtocol);
    const forms = devices.flatMap((it) => it.addresses);
    for (const it of forms)
      if (!isFloating(it) && this.#addresses.get(it.address) === 'stopped')
        this.release(it.address);
    const there = new Set(forms.map(({ address }) => address));
    const byTarget = Map.groupBy(routes, targetOf);
    // A deletion that has failed, or whose report was missed, must not hide the route for ever.
    if (this.#discarded.size > 0) for (const it of routes) this.#discarded.delete(routeText(it));
    const listed = ({ dependent }: Entry): readonly Route[] =>
      byTarget.get(targetOf(dependent.route)) ?? [];
    const substitutes = new Set(
      this.dependents.flatMap((it) => (it.origin === 'added' ? textsOf(substituteOf(it)) : [])),
    );
    this.#own.set(routes.filter((it) => !this.#note(it) && !substitutes.has(routeText(it))));
    for (const entry of this.#entries.values()) this.#settle(entry, listed(entry), devices);
    this.#hasList = true;
    const repairs = [...this.#entries.values()]
      .toSorted((a, b) => directFirst(a.dependent.route, b.dependent.route))
      .flatMap((it) => this.#repair(it, listed(it), there.has(it.dependent.address)));
    const wanted = this.dependents.flatMap((it) => (there.has(it.address) && spareOf(it)) || []);
    const spares = all.filter(isSpare);
    return [
      ...repairs,
      ...without(spares, wanted).flatMap((it) => routeCommand('del', it)),
      ...without(wanted, spares).flatMap((it) => routeCommand('append', it)),
    ];
  }

  #near(route: Route): readonly Entry[] {
    return [...(this.#byTarget.get(targetOf(route)) ?? [])];
  }

  #add(entry: Entry): void {
    const { route } = entry.dependent;
    this.#entries.set(routeText(route), entry);
    this.#byTarget.set(targetOf(route), new Set([...this.#near(route), entry]));
  }

  /** Records a route if it depends on a floating address, and returns whether it does. */
  #note(route: Route): boolean {
    if (this.#entries.has(routeText(route))) return true;
    const address = this.#addressOf(route);
    if (address === undefined) return false;
    const dependent = { route, address, origin: 'host' } as const;
    this.#add({ dependent, isSettled: false });
    return true;
  }

  #addressOf({ source, device, isIpv6, protocol }: Route): string | undefined {
    if (source !== undefined && this.#addresses.has(source)) return source;
    if (isIpv6 || protocol === 'kernel') return undefined;
    return [...this.#bareDevices].find(([, name]) => name === device)?.[0];
  }

  #ownAddresses(device: string, devices: readonly Device[]): Device['addresses'] {
    return (findDevice(device, devices)?.addresses ?? []).filter(
      (it) => isIPv4(it.address) && !isFloating(it) && !this.#addresses.has(it.address),
    );
  }

  /** Finds the origin of a route. In doubt the route is the host's, which is never deleted. */
  #settle(entry: Entry, listed: readonly Route[], devices: readonly Device[]): void {
    const { dependent, isSettled } = entry;
    const { route } = dependent;
    if (isSettled && dependent.origin === 'host') return;
    const found = this.#own.originOf(dependent, listed);
    if (isSettled) {
      if (found.previous !== undefined) entry.dependent = { ...dependent, ...found };
      return;
    }
    const own = route.isIpv6 ? [] : this.#ownAddresses(route.device ?? '', devices);
    const inNetwork = own.find((it) => networkOf(it.address, it.prefix) === route.destination);
    // The kernel itself adds and deletes the route to a network in which the host has only the floating address.
    if (isNetworkRoute(dependent) && inNetwork === undefined) return this.#forget(entry);
    const replaced = this.#near(route).find(
      ({ dependent: it, isSettled }) =>
        isSettled && it.origin === 'host' && slotOf(it.route) === slotOf(route),
    );
    const { origin, previous } = replaced?.dependent ?? (this.#hasList ? found : dependent);
    const ownAddress = (inNetwork ?? own[0])?.address;
    entry.dependent = { ...dependent, origin, previous, ownAddress };
    entry.isSettled = true;
  }

  #repair(entry: Entry, listed: readonly Route[], isThere: boolean): readonly RouteChange[] {
    const { dependent } = entry;
    const { route, address, origin } = dependent;
    const substitute = substituteOf(dependent);
    const has = (it: Route | undefined): boolean => !!it && without([it], listed).length === 0;
    if (!has(route) && isGivenUp(entry, listed, isThere)) {
      this.#forget(entry);
      return [];
    }
    const isStopped = !isThere && this.#addresses.get(address) === 'stopped';
    if (isStopped) this.#end(entry);
    entry.fate = isThere && has(route) ? undefined : 'displaced';
    entry.isSubstituted &&= entry.fate !== undefined;
    if (isThere) return has(route) ? [] : commandsWith(dependent);
    if (isStopped && origin === 'added') {
      if (substitute !== undefined && has(substitute)) this.#discarded.add(routeText(substitute));
      return [route, substitute].filter(has).flatMap((it) => routeCommand('del', it));
    }
    const isBroken = has(route) && route.source === address;
    if (!isBroken && (substitute === undefined || has(substitute))) return [];
    entry.isSubstituted = true;
    return commandsWithout(dependent);
  }

  /** The address is stopped. A route that only needs its device now depends on the next floating address there. */
  #end(entry: Entry): void {
    const { route, address: stopped } = entry.dependent;
    const address = this.#addressOf(route) ?? stopped;
    if (address === stopped) this.#forget(entry);
    else entry.dependent = { ...entry.dependent, address };
  }

  /** The next route to the same destination may replace this one, and is then the host's too. */
  #forget(entry: Entry): void {
    const { dependent, isSettled } = entry;
    this.#entries.delete(routeText(dependent.route));
    const near = this.#byTarget.get(targetOf(dependent.route));
    if (near?.delete(entry) && near.size === 0) this.#byTarget.delete(targetOf(dependent.route));
    const substitute = isSettled && dependent.origin === 'host' && substituteOf(dependent);
    const isTaken = (it: Route): boolean => slotOf(it) === slotOf(dependent.route);
    if (substitute && !this.#own.present.some(isTaken)) this.#own.add(substitute);
  }
}

function isNetworkRoute({ route, address }: DependentRoute): boolean {
  const prefix = Number(route.destination.split('/')[1]);
  if (route.protocol !== 'kernel' || route.isIpv6 || !(prefix > 0)) return false;
  return networkOf(address, prefix) === route.destination;
}

/** Whether a missing route was deleted or replaced on purpose. */
function isGivenUp(
  { dependent, fate }: Entry,
  listed: readonly Route[],
  isThere: boolean,
): boolean {
  const { route, origin, previous } = dependent;
  if (fate === 'changed') return true;
  const siblings = listed.filter(
    (it) => slotOf(it) === slotOf(route) && it.device === route.device,
  );
  if (fate === undefined && isThere) return origin !== 'host' || siblings.length > 0;
  if (substituteOf(dependent) === undefined || siblings.length === 0) return false;
  return siblings.every(({ path }) => path !== route.path && path !== previous?.path);
}

function textsOf(route: Route | undefined): readonly string[] {
  return route === undefined ? [] : [routeText(route)];
}

function without(routes: readonly Route[], others: readonly Route[]): readonly Route[] {
  const texts = new Set(others.map(routeText));
  return routes.filter((route) => !texts.has(routeText(route)));
}
