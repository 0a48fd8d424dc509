import { existsSync } from 'node:fs';
import type { NeededPort } from '../../../model/readiness/host-needs.ts';
import { BusClient, BusError, busDriver } from '../../../runtime/dbus/bus-client.ts';
import { readSetting } from '../../../runtime/kernel-settings.ts';
import type { Trouble } from '../../../runtime/readiness/find-lacks.ts';
import {
  propertiesInterface,
  signalsOf,
  systemBus,
} from '../../../runtime/systemd/systemd-connection.ts';
import { isInRange } from './port-range.ts';

const name = 'org.fedoraproject.FirewallD1';
const path = '/org/fedoraproject/FirewallD1';
/** firewalld answers nothing during a reload. */
const ANSWER_MS = 10_000;
/** The open ports take a call for each zone and service, so they are kept for this long. */
const PORTS_MS = 15_000;

/** What the zones in use open together. */
interface OpenPorts {
  /** The zone of the clients, if only one can be that. */
  readonly zone: string | undefined;
  readonly ports: readonly (readonly [range: string, protocol: string])[];
}

/** After each of these, a device may be in another zone. */
const changes: readonly string[] = [
  `${signalsOf(busDriver.destination)},member='NameOwnerChanged',arg0='${name}'`,
  ...['Reloaded', 'DefaultZoneChanged', 'InterfaceAdded', 'ZoneOfInterfaceChanged'].map(
    (member) => `${signalsOf(name)},member='${member}'`,
  ),
];

/** Distributions ship their default zone with these. */
const stock: ReadonlySet<string> = new Set(
  ['ssh', 'dhcpv6-client', 'cockpit'].map((it) => `services ${it}`),
);

/** firewalld by D-Bus, because firewall-cmd starts Python for each question. An answer is undefined if it does not run or answer. */
export class Firewalld {
  readonly #onChange: () => void;
  #bus: BusClient | undefined;
  /** After a call without an answer the next ones are left out, so that they do not hold up the other needs. */
  #silentUntilMs = 0;
  #ports: { readonly untilMs: number; readonly open: OpenPorts | undefined } | undefined;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /** Empty: the device is bound to no zone, so the default one applies. */
  zoneOf(device: string): Promise<string | undefined> {
    return this.#call(path, `${name}.zone`, 'getZoneOfInterface', device);
  }

  defaultZone(): Promise<string | undefined> {
    return this.#call(path, name, 'getDefaultZone');
  }

  /** Whether a zone accepts everything that the administrator has opened in another one. */
  async covers(zone: string, other: string): Promise<boolean> {
    const [own, others] = await Promise.all(
      [zone, other].map(async (it) =>
        openingsIn(await this.#value(path, `${name}.zone`, 'getZoneSettings2', it)),
      ),
    );
    if (own === undefined || others === undefined) return false;
    return own.has('target ACCEPT') || others.difference(stock).isSubsetOf(own);
  }

  /** The device need not exist. This lasts until the next reload. */
  async bind(device: string, zone: string): Promise<void> {
    await this.#call(path, `${name}.zone`, 'changeZoneOfInterface', zone, device);
  }

  async unbind(device: string, zone: string): Promise<void> {
    await this.#call(path, `${name}.zone`, 'removeInterface', zone, device);
  }

  /** Its filter of the reverse path, if that drops IPv6 packets whose answers leave by another device. */
  async strictFilter(): Promise<Trouble | undefined> {
    const isOn = await this.#call(path, propertiesInterface, 'Get', name, 'IPv6_rpfilter');
    if (isOn !== 'true') return undefined;
    // Releases before 2.2 lack this property, and know only yes and no.
    const config = [`${path}/config`, propertiesInterface, 'Get', `${name}.config`] as const;
    const mode = await this.#call(...config, 'IPv6_rpfilter2');
    const forwards = readSetting('net/ipv6/conf/all/forwarding') === '1';
    if (mode?.startsWith('loose') || (mode === 'strict-forward' && !forwards)) return undefined;
    const file = '/etc/firewalld/firewalld.conf';
    const line = `IPv6_rpfilter=${mode ? 'loose' : 'no'}`;
    return {
      text: `firewalld has IPv6_rpfilter=${mode ?? 'yes'}`,
      fix: `sed -i --follow-symlinks -e '$a ${line}' -e '/^IPv6_rpfilter/d' ${file} && firewall-cmd --reload`,
    };
  }

  async closedPort({ protocol, port }: NeededPort): Promise<Trouble | undefined> {
    if (this.#ports === undefined || performance.now() > this.#ports.untilMs)
      this.#ports = { open: await this.#openPorts(), untilMs: performance.now() + PORTS_MS };
    const { open } = this.#ports;
    if (
      open === undefined ||
      open.ports.some(([range, it]) => it === protocol && isInRange(port, range))
    )
      return undefined;
    const flags = `--zone=${open.zone ?? 'ZONE'} --add-port=${port}/${protocol}`;
    return {
      text: `firewalld does not open ${port}/${protocol}`,
      fix: `firewall-cmd ${flags} && firewall-cmd --permanent ${flags}`,
    };
  }

  /** Undefined: something that is not read here may open more, such as a policy or a rich rule. */
  async #openPorts(): Promise<OpenPorts | undefined> {
    const fallback = await this.defaultZone();
    if (fallback === undefined) return undefined;
    const policies = await this.#value(path, `${name}.policy`, 'getActivePolicies');
    const active = await this.#value(path, `${name}.zone`, 'getActiveZones');
    if (
      active === undefined ||
      Object.keys(Object(policies)).some((it) => it !== 'allow-host-ipv6')
    )
      return undefined;
    const zones = Object.keys(Object(active));
    const services = new Set<string>();
    const ports: OpenPorts['ports'][number][] = [];
    const take = (found: unknown): boolean => {
      const settings = Object(found);
      for (const it of settings.services ?? settings.includes ?? []) services.add(it);
      ports.push(...(settings.ports ?? []));
      const hasOthers = ['rules_str', 'forward_ports', 'source_ports'].some(
        (key) => settings[key]?.length > 0,
      );
      return (
        found !== undefined &&
        settings.target !== 'ACCEPT' &&
        !hasOthers &&
        !/tcp|udp/.test(String(settings.protocols))
      );
    };
    for (const zone of new Set([...zones, fallback]))
      if (!take(await this.#value(path, `${name}.zone`, 'getZoneSettings2', zone)))
        return undefined;
    for (const service of services)
      if (!take(await this.#value(path, name, 'getServiceSettings2', service))) return undefined;
    // firewalld 2 calls its default zone active also without a device.
    const [zone = fallback, other] = zones.filter((it) =>
      Object(active)[it].interfaces?.some((device: string) => device !== 'lo'),
    );
    return { zone: other === undefined ? zone : undefined, ports };
  }

  close(): void {
    this.#bus?.close();
  }

  async #call(
    ...call: readonly [string, string, string, ...string[]]
  ): Promise<string | undefined> {
    return (await this.#value(...call))?.toString();
  }

  async #value(
    object: string,
    part: string,
    member: string,
    ...args: readonly string[]
  ): Promise<unknown> {
    const bus = this.#connected();
    if (bus === undefined) return undefined;
    try {
      // A call to its well-known name would start a firewalld that the administrator has stopped.
      const [owner] = await bus.call(
        { ...busDriver, member: 'GetNameOwner', args: [name] },
        ANSWER_MS,
      );
      const call = { destination: String(owner), path: object, interface: part, member, args };
      return (await bus.call(call, ANSWER_MS))[0];
    } catch (error) {
      if (!(error instanceof BusError)) this.#silentUntilMs = performance.now() + ANSWER_MS;
      return undefined;
    }
  }

  #connected(): BusClient | undefined {
    if (performance.now() < this.#silentUntilMs) return undefined;
    if (this.#bus !== undefined || !existsSync(systemBus.path)) return this.#bus;
    const onClose = (): void => {
      this.#bus = undefined;
    };
    const onSignal = (): void => {
      this.#silentUntilMs = 0;
      this.#ports = undefined;
      this.#onChange();
    };
    const bus = new BusClient(systemBus, { onSignal, onClose });
    for (const rule of changes)
      bus
        .call({ ...busDriver, member: 'AddMatch', args: [rule] }, ANSWER_MS)
        .catch(() => bus.close());
    this.#bus = bus;
    return bus;
  }
}

/** The entries of a zone that let packets in, such as `ports 80,tcp`. */
function openingsIn(settings: unknown): ReadonlySet<string> | undefined {
  if (settings === undefined) return undefined;
  const lists = ['services', 'ports', 'source_ports', 'forward_ports', 'protocols', 'rules_str'];
  return new Set(
    Object.entries(Object(settings)).flatMap(([key, value]) =>
      lists.includes(key) || value === 'ACCEPT' ? [value].flat().map((it) => `${key} ${it}`) : [],
    ),
  );
}
