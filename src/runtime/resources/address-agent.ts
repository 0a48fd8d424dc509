import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionFacts, ConnectionNeeds } from '../../core/node/node-io.ts';
import type { InstanceId } from '../../model/ids.ts';
import { type GateNumber, gateNumber } from '../../model/lease/gate-number.ts';
import type { Outside } from '../../model/lease/outside.ts';
import { addressIdentity } from '../../model/network/address-identity.ts';
import { readAddressList } from '../../model/network/address-list.ts';
import { deviceOfAddresses, virtualMacOf } from '../../model/network/virtual-mac.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { type Device, findDevice, isFloating } from '../gate/devices.ts';
import { Network } from '../kernel/network.ts';
import { RouteFiles } from '../routes/route-files.ts';
import {
  type AddressParameters,
  type AddressTrouble,
  onParent,
  readAddress,
  readAddressParameters,
  readAnnounce,
} from './address-parameters.ts';
import { findAddresses, isThere, seenBy, unfollowed } from './address-places.ts';
import { AddressRoutes } from './address-routes.ts';
import { AddressWatch } from './address-watch.ts';
import { AnnouncementRounds } from './announcement-rounds.ts';
import { Announcements } from './announcements.ts';
import { pause } from './command.ts';
import { ConflictWatch } from './conflict-watch.ts';
import { ConnectionWatch } from './connection-watch.ts';
import { HolderCheck } from './holder-check.ts';
import type { HostDevices } from './host-devices.ts';
import { type OutsideAddresses, outsideAddresses } from './outside-addresses.ts';
import { PreparedLooks } from './prepared-looks.ts';
import { ReleasedAddresses } from './released-addresses.ts';
import { ocf, result } from './result.ts';

/**
 * The heart's side: it alone sets addresses, inside a gate. Errors are in
 * words.
 */
export interface HeartAddresses {
  setAddress(held: HeldAddress, gate: GateNumber): Promise<string | undefined>;
  removeAddress(held: HeldAddress): Promise<string | undefined>;
}

export interface AddressAgentOptions {
  readonly node: string;
  readonly heart: HeartAddresses;
  /** Where the heart, the guard and the next agent find the routes that use floating addresses. */
  readonly runDirectory?: string;
  readonly onGone: (instance: InstanceId, detail: string) => void;
  /** The address was removed by another program, and was restored immediately. */
  readonly onRestored: (instance: InstanceId, detail: string) => void;
  /** Something about it is worth a look: a monitor reports what. */
  readonly onDoubt?: (instance: InstanceId, detail: string) => void;
  /** The address could not start because this host lacked a network, which is there now. */
  readonly onPossible?: (instance: InstanceId, detail: string) => void;
  /** This host has gained or lost a connection that floating addresses need. */
  readonly onConnections?: (facts: ConnectionFacts) => void;
  /** How often it is asked whether another host has an address of this one. Default: 10 s. */
  readonly conflictIntervalMs?: number;
  /** As in `Network`. */
  readonly namespace?: string;
}

/**
 * Maximum time to wait for the former holder of an address. A frozen host answers until its kernel deletes the address,
 * up to two seconds after its last renewal.
 */
const formerOwnerMs = 2_200;
const retryMs = 30;

/** The class `address`: floating IPs. */
export class AddressAgent {
  readonly #options: AddressAgentOptions;
  readonly #network: Network;
  /** A list of a million routes must not delay the start of an address. */
  readonly #routing: Network;
  /** The questions for other holders change the table of neighbours, which would keep looks at the devices from being shared. */
  readonly #asking: Network;
  readonly #devices: HostDevices;
  readonly #looks: PreparedLooks;
  readonly #holders: HolderCheck;
  readonly #routes: AddressRoutes;
  readonly #watch: AddressWatch;
  readonly #announcements: Announcements;
  readonly #released: ReleasedAddresses;
  readonly #rounds = new AnnouncementRounds(() => {
    this.#announcements.announceOnce(this.#watch.present);
    void this.#released.present().then((held) => this.#announcements.announceOnce(held));
  });
  readonly #conflicts: ConflictWatch;
  readonly #connections: ConnectionWatch;
  /** Announcements that come again and again, by instance. */
  readonly #periodic = new Map<InstanceId, NodeJS.Timeout>();
  /** Starts that wait for a network; also after a stop, because the failures still count then. */
  readonly #waiting = new Map<InstanceId, Operation>();

  constructor(options: AddressAgentOptions) {
    this.#options = options;
    const { heart, namespace, conflictIntervalMs: intervalMs } = options;
    const doubt = options.onDoubt ?? (() => {});
    const network = new Network(namespace, { keepsCopy: true });
    [this.#network, this.#routing] = [network, new Network(namespace)];
    this.#devices = { look: () => network.devices() };
    this.#looks = new PreparedLooks(this.#devices);
    this.#released = new ReleasedAddresses(this.#devices);
    this.#asking = new Network(namespace);
    this.#holders = new HolderCheck(this.#asking);
    this.#announcements = new Announcements({
      network,
      onChange: ({ instance, address }, trouble) =>
        doubt(instance, trouble ?? `${address} is announced again`),
    });
    this.#conflicts = new ConflictWatch({
      onChange: ({ instance, address }, mac) => {
        const what = mac === undefined ? 'no other host has it' : `${mac} has it too`;
        doubt(instance, `${address}: ${what}`);
      },
      // The next ARP request should find this host.
      onConflict: (held) => this.#announceIfPresent([held]),
      network,
      ...(intervalMs === undefined ? {} : { intervalMs }),
    });
    this.#connections = new ConnectionWatch({
      devices: this.#devices,
      held: () => this.#watch.held,
      onChange: options.onConnections ?? (() => {}),
      prefixCommand: namespace === undefined ? [] : ['nsenter', `--net=${namespace}`],
    });
    const files = options.runDirectory ? new RouteFiles(options.runDirectory) : undefined;
    this.#routes = new AddressRoutes(this.#routing, this.#devices, files);
    this.#watch = new AddressWatch({
      routes: this.#routes,
      heart,
      devices: this.#devices,
      announcements: this.#announcements,
      namespace,
      onGone: (held, detail) => {
        this.#conflicts.forget(held);
        options.onGone(held.instance, detail);
      },
      onRestored: options.onRestored,
      onDoubt: doubt,
      onNetwork: () => {
        this.#looks.forget();
        this.#connections.look();
        void this.#tryWaiting();
      },
      onCarrier: () => {
        this.#looks.forget();
        this.#connections.look();
      },
    });
    if (this.#routes.isInUse) this.#watch.start();
  }

  async perform(operation: Operation, signal?: AbortSignal): Promise<OperationResult> {
    const begun = performance.now();
    const [exitCode, reason, status, outside] = await this.#answer(operation, signal);
    const answer = result(status ?? 'done', exitCode, reason, performance.now() - begun);
    return outside === undefined ? answer : { ...answer, outside };
  }

  /** The start of these addresses follows soon: the network is asked now whether another host has them. */
  prepare(operation: Operation): void {
    this.#looks.prepare(operation.instance).then(
      (devices) => {
        const read = this.#readParameters(operation, devices);
        if (!('held' in read)) return;
        this.#holders.prepare(read.held.filter(isOnLink).map(onParent), operation);
      },
      () => {}, // The start itself reports what is wrong.
    );
  }

  /** Reports from now on whether this host has the connections that floating addresses need. */
  followConnections(needs: ConnectionNeeds): void {
    if (needs.addresses.length > 0) this.#watch.start();
    this.#connections.follow(needs);
  }

  /** Announces the addresses of this host for a time, in which a former owner may answer for them. */
  announceFor(forMs: number): void {
    if (this.#watch.present.length > 0 || !this.#released.isEmpty) this.#rounds.ask(forMs);
  }

  followGate(...change: Parameters<AddressWatch['followGate']>): void {
    this.#watch.followGate(...change);
    const present = new Set(this.#watch.present);
    for (const held of this.#watch.held)
      if (!present.has(held)) this.#announcements.cancel(held.instance);
  }

  narrowGate(continues: (instance: InstanceId) => boolean): void {
    for (const { instance } of this.#watch.held) if (!continues(instance)) this.#forget(instance);
  }

  /** An announcement of an address that this host does not have would take the clients from its owner. */
  #announceIfPresent(held: readonly HeldAddress[]): void {
    const present = new Set(this.#watch.present.map(addressIdentity));
    this.#announcements.announceOnce(held.filter((item) => present.has(addressIdentity(item))));
  }

  devices(): Promise<readonly Device[]> {
    return this.#devices.look();
  }

  close(): void {
    this.#watch.close();
    this.#routes.close();
    this.#rounds.close();
    this.#announcements.close();
    this.#conflicts.close();
    this.#connections.close();
    for (const timer of this.#periodic.values()) clearInterval(timer);
    for (const network of [this.#network, this.#routing, this.#asking]) void network.close();
  }

  async #answer(operation: Operation, signal: AbortSignal | undefined): Promise<Answer> {
    // The guard needs it to remove an address while the heart does not work.
    if (!isInstalled('ip')) {
      return [ocf.notInstalled, 'the command ip is missing: install iproute2', 'not-installed'];
    }
    switch (operation.action) {
      case 'stop':
        return await this.#stop(operation);
      case 'release':
        return await this.#release(operation);
      case 'monitor':
        return await this.#monitor(operation);
      case 'start': {
        const devices = seenBy(operation.parameters, await this.#lookForStart(operation));
        const read = this.#readParameters(operation, devices);
        if ('held' in read) return await this.#start(operation, read, devices, signal);
        if (read.mayPass) {
          this.#waiting.set(operation.instance, operation);
          this.#watch.start();
        }
        return refused(read);
      }
      case 'validate-all': {
        const read = this.#readParameters(operation, await this.#devices.look());
        if ('reason' in read) return refused(read);
        const places = read.held.map((item) => `${item.address}/${item.prefix} on ${item.device}`);
        return [ocf.ok, places.join(', ')];
      }
      default:
        return [ocf.unimplemented, `class address has no operation ${operation.action}`];
    }
  }

  /** An earlier look neither refuses a start, nor spares an address the question whether another host has it. */
  #lookForStart(operation: Operation): Promise<readonly Device[]> {
    return this.#looks.take(operation.instance, (devices) => {
      const read = this.#readParameters(operation, devices);
      const seen = seenBy(operation.parameters, devices);
      return 'held' in read && !read.held.some(({ address }) => isThere(address, seen));
    });
  }

  #readParameters(
    { instance, parameters }: Operation,
    devices: readonly Device[],
  ): AddressParameters | AddressTrouble {
    return readAddressParameters(instance, parameters, devices, this.#watch.held);
  }

  /** Another address or carrier came: reports what can start here now. */
  async #tryWaiting(): Promise<void> {
    for (const [instance, operation] of [...this.#waiting]) {
      const devices = await this.#devices.look().catch(() => undefined);
      const read = devices && this.#readParameters(operation, devices);
      if (read === undefined || 'reason' in read || !this.#waiting.delete(instance)) continue;
      const [first] = read.held;
      this.#options.onPossible?.(instance, `${first?.device} can now hold ${first?.address}`);
    }
  }

  async #start(
    operation: Operation,
    { held, announceMs }: AddressParameters,
    devices: readonly Device[],
    signal: AbortSignal | undefined,
  ): Promise<Answer> {
    const { instance } = operation;
    this.#waiting.delete(instance);
    this.#watch.start();
    const own = this.#ownOfHost(
      held.map(({ address }) => address),
      devices,
    );
    const takes = outsideOf(operation, devices) && ({ takes: true } as const);
    if (own !== undefined && takes === undefined) return [ocf.error, own];
    const missing = held.filter((item) => isOnLink(item) && !isThere(item.address, devices));
    const refusal = await this.#waitUntilFree(operation, missing, signal);
    if (refusal !== undefined) return refusal;
    // The routes of an earlier run must not return with the address.
    await this.#routes.stop(held.map((it) => it.address).filter((it) => !isThere(it, devices)));
    this.#routes.hold(held, devices);
    const { heart } = this.#options;
    const gate = gateFor(operation);
    const errors = await Promise.all(
      held.map((item) => heart.setAddress({ ...item, ...takes }, gate)),
    );
    const failed = errors.findIndex((error) => error !== undefined);
    const first = held[Math.max(0, failed)];
    if (first === undefined) return [ocf.notConfigured, 'ip is missing'];
    if (failed >= 0) {
      await Promise.all(held.map((item) => heart.removeAddress(item)));
      return [ocf.error, `${first.address} on ${first.device}: ${errors[failed]}`];
    }
    for (const item of held) this.#follow(item, gate, devices);
    this.#announcements.announce(held);
    this.#announceEach(instance, held, announceMs);
    const others = held.length === 1 ? '' : ` and ${held.length - 1} more`;
    return [ocf.ok, `${first.address}/${first.prefix} is on ${first.device}${others}`];
  }

  #follow(held: HeldAddress, gate: GateNumber, devices: readonly Device[]): void {
    this.#released.forget(held.instance);
    this.#watch.follow(held, gate, devices);
    if (isOnLink(held)) this.#conflicts.follow(held);
  }

  /** An address of the host's own configuration among these, in words: the cluster neither sets nor removes it. */
  #ownOfHost(addresses: readonly string[], devices: readonly Device[]): string | undefined {
    const held = new Set(this.#watch.held.map(addressIdentity));
    const asked = new Set(addresses);
    for (const device of devices) {
      const own = device.addresses.find(
        (item) =>
          asked.has(item.address) &&
          !isFloating(item) &&
          !held.has(addressIdentity({ address: item.address, device: device.name })),
      );
      if (own === undefined) continue;
      const place = `${this.#options.node} (${device.name})`;
      return `${own.address} is a static address of ${place}: remove it there, or choose another floating address`;
    }
    return undefined;
  }

  /** Undefined once no other host answers for any of the addresses. */
  async #waitUntilFree(
    operation: Operation,
    missing: readonly HeldAddress[],
    signal: AbortSignal | undefined,
  ): Promise<Answer | undefined> {
    const patienceMs = operation.meta.takeover === 'yes' ? formerOwnerMs : 0;
    const until = performance.now() + Math.min(patienceMs, operation.timeoutMs);
    for (let asked = missing.map(onParent); asked.length > 0; ) {
      const holders = await this.#holders.find(asked, operation);
      if (signal?.aborted) return [ocf.error, 'cancelled', 'cancelled'];
      asked = asked.filter((item) => holders.has(addressIdentity(item)));
      const [first] = asked;
      if (first === undefined) return undefined;
      if (performance.now() >= until) {
        const { address, device } = first;
        const others = asked.length === 1 ? '' : `, and ${asked.length - 1} more are in use`;
        const holder = holders.get(addressIdentity(first));
        return [
          ocf.error,
          `${address} is in use on the network of ${device} by ${holder}${others}`,
        ];
      }
      await pause(retryMs);
    }
    return undefined;
  }

  #announceEach(
    instance: InstanceId,
    held: readonly HeldAddress[],
    announceMs: number | undefined,
  ): void {
    clearInterval(this.#periodic.get(instance));
    if (announceMs === undefined) return;
    const timer = setInterval(() => this.#announceIfPresent(held), announceMs);
    this.#periodic.set(instance, timer.unref());
  }

  /**
   * Takes the addresses away wherever they are: the device that they would be found by may have changed
   * since their start. The heart is asked for each, also for those that are not there at this moment: it may be about to
   * renew them.
   */
  async #stop(operation: Operation): Promise<Answer> {
    const { instance, parameters } = operation;
    const addresses = addressesOf(parameters);
    // The heart itself knows the devices, and decides which address it may remove. So an unreadable list does
    // not let a stop fail, in contrast to a start or a monitor.
    const devices = seenBy(parameters, await this.#devices.look().catch(() => []));
    const takes = outsideOf(operation, devices) && ({ takes: true } as const);
    const own =
      typeof addresses === 'string' || takes ? undefined : this.#ownOfHost(addresses, devices);
    const followed = this.#forget(instance);
    if (typeof addresses === 'string') return [ocf.ok, `was not set: ${addresses}`];
    await this.#routes.settle(addresses);
    const { heart } = this.#options;
    const errors = await Promise.all(
      addresses.map((address) => {
        const known = followed.find((held) => held.address === address);
        return heart.removeAddress(
          known ?? { ...unfollowed(instance, address, parameters, devices), ...takes },
        );
      }),
    );
    const failed = errors.findIndex((error) => error !== undefined);
    if (failed >= 0) return [ocf.error, `${addresses[failed]}: ${errors[failed]}`];
    await this.#routes.stop(addresses);
    return [ocf.ok, own ?? `${nameOf(addresses)} is not set`];
  }

  async #release({ instance, parameters }: Operation): Promise<Answer> {
    const followed = this.#forget(instance);
    const addresses = addressesOf(parameters);
    if (typeof addresses !== 'string') this.#released.add(instance, addresses, parameters);
    await this.#routes.release(followed.map(({ address }) => address));
    return [ocf.ok, 'the heart releases it'];
  }

  /** @returns the addresses of an instance that are followed no longer */
  #forget(instance: InstanceId): readonly HeldAddress[] {
    this.#released.forget(instance);
    const followed = this.#watch.forget(instance);
    for (const held of followed) this.#conflicts.forget(held);
    clearInterval(this.#periodic.get(instance));
    this.#periodic.delete(instance);
    this.#announcements.cancel(instance);
    return followed;
  }

  async #monitor(operation: Operation): Promise<Answer> {
    const { instance, parameters } = operation;
    const addresses = addressesOf(parameters);
    if (typeof addresses === 'string') return [ocf.notConfigured, addresses];
    let devices = seenBy(parameters, await this.#devices.look());
    const outside = outsideOf(operation, devices);
    if (outside !== undefined) {
      const { addresses: found, obstacle } = outside;
      return [
        ocf.ok,
        `${nameOf(found)} is set`,
        'done',
        obstacle === undefined ? {} : { obstacle },
      ];
    }
    const own = this.#ownOfHost(addresses, devices);
    if (own !== undefined) return [ocf.notRunning, own];
    if (operation.seeks?.isDisarmed) return [ocf.notRunning, `${nameOf(addresses)} is not set`];
    let found = findAddresses(instance, addresses, devices);
    const isOff = found.some(({ device }) => findDevice(device, devices)?.isUp === false);
    if ((isOff || found.length < addresses.length) && this.#watch.isFollowing(instance)) {
      await this.#watch.restore(instance);
      devices = seenBy(parameters, await this.#devices.look());
      found = findAddresses(instance, addresses, devices);
    }
    const there = new Set(found.map(({ address }) => address));
    const lost = addresses.filter((address) => !there.has(address));
    const waiting = this.#watch.waiting(instance).filter(({ address }) => lost.includes(address));
    const [late] = waiting;
    if (late !== undefined && waiting.length === lost.length) {
      const reason = `${late.device} has lost the host's own address: ${nameOf(lost)} will return with it`;
      return [ocf.degraded, reason];
    }
    const [first] = found;
    if (first === undefined && !this.#watch.isFollowing(instance)) await this.#routes.stop(lost);
    if (first === undefined) return [ocf.notRunning, `${nameOf(addresses)} is not set`];
    if (lost.length > 0) return [ocf.error, `${nameOf(lost)} is not set`];
    const given = deviceOfAddresses(parameters);
    const wanted = given === undefined ? undefined : (findDevice(given, devices)?.name ?? given);
    const misplaced = found.find(({ device }) => device !== (wanted ?? device));
    if (misplaced !== undefined) {
      return [ocf.error, `${misplaced.address} is on ${misplaced.device}, not on ${given}`];
    }
    this.#adopt(operation, found, devices);
    if (!this.#periodic.has(instance)) {
      const announceMs = readAnnounce(parameters.announce);
      this.#announceEach(instance, found, typeof announceMs === 'string' ? undefined : announceMs);
    }
    const complaint = this.#complaintOf(found, devices);
    if (complaint !== undefined) return [ocf.degraded, complaint];
    return [ocf.ok, `${nameOf(addresses)} is on ${first.device}`];
  }

  /** Follows what an earlier agent has set, each with the prefix length of its network. */
  #adopt(
    { instance, parameters, ...operation }: Operation,
    found: readonly HeldAddress[],
    devices: readonly Device[],
  ): void {
    const read = readAddressParameters(instance, parameters, devices, this.#watch.held);
    const wanted = 'held' in read ? read.held : [];
    const byAddress = new Map(wanted.map((item) => [item.address, item]));
    const routed = parameters.via === undefined ? {} : { isRouted: true as const };
    this.#routes.hold(found, devices);
    for (const item of found) {
      const held = { ...item, ...routed, ...byAddress.get(item.address), device: item.device };
      this.#follow(held, gateFor(operation), devices);
    }
  }

  /** Why addresses that are set may not be reached. */
  #complaintOf(found: readonly HeldAddress[], devices: readonly Device[]): string | undefined {
    const isDark = ({ device }: HeldAddress): boolean =>
      devices.some(({ name, hasCarrier }) => name === device && !hasCarrier);
    const dark = found.find(isDark);
    if (dark !== undefined) {
      return `${dark.device} has no carrier: ${dark.address} is unreachable`;
    }
    const rivals = found.flatMap(({ address, device }) => {
      const mac = this.#conflicts.holderOf({ address, device });
      return mac === undefined
        ? []
        : [`${address} is in use on the network of ${device} by ${mac} too`];
    });
    const [rival] = rivals;
    if (rival !== undefined) {
      return rivals.length === 1 ? rival : `${rival}, and ${rivals.length - 1} more are`;
    }
    const unannounced = found.filter((held) => this.#announcements.troubleOf(held) !== undefined);
    const [first] = unannounced;
    if (first === undefined) return undefined;
    this.#announcements.announceOnce(unannounced); // The cause may be gone.
    return this.#announcements.troubleOf(first);
  }
}

function isInstalled(program: string): boolean {
  const directories = (process.env.PATH ?? '').split(':');
  return directories.some((directory) => existsSync(join(directory, program)));
}

/** The addresses as the kernel prints them. */
function addressesOf(parameters: Readonly<Record<string, string>>): readonly string[] | string {
  const list = readAddressList(parameters.ip ?? '');
  if (typeof list === 'string') return list;
  const read = list.map(readAddress);
  const wrong = read.find((item) => typeof item === 'string');
  return wrong ?? read.flatMap((item) => (typeof item === 'string' ? [] : [item.address]));
}

function outsideOf(
  { parameters, seeks }: Operation,
  devices: readonly Device[],
): OutsideAddresses | undefined {
  const addresses = addressesOf(parameters);
  if (seeks === undefined || typeof addresses === 'string') return undefined;
  const virtual = virtualMacOf(parameters);
  const device =
    virtual?.device ?? parameters.device ?? (parameters.via === undefined ? undefined : 'lo');
  const marks = { mac: virtual?.mac, label: parameters.label };
  return outsideAddresses(addresses, device, devices, seeks, marks);
}

function nameOf(addresses: readonly string[]): string {
  const [first = 'nothing'] = addresses;
  return addresses.length < 2 ? first : `${first} and ${addresses.length - 1} more`;
}

function isOnLink({ isRouted }: HeldAddress): boolean {
  return isRouted !== true;
}

/** Wrong parameters are wrong on every try; a network may come. */
function refused({ reason, mayPass }: AddressTrouble): Answer {
  return [mayPass ? ocf.error : ocf.notConfigured, reason];
}

type Answer = readonly [
  exitCode: number,
  reason: string,
  status?: OperationResult['status'],
  outside?: Outside,
];

/** The heart holds addresses of clones inside a gate, too. */
function gateFor({ incarnation, keeps }: Pick<Operation, 'incarnation' | 'keeps'>): GateNumber {
  return gateNumber(incarnation, keeps === true);
}
