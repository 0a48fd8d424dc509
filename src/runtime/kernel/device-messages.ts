/** The messages of rtnetlink(7) about devices, addresses and neighbours. */

import type { Device, DeviceAddress } from '../gate/devices.ts';
import { familyOf, ipBytes, ipText, macBytes, macText } from './address-bytes.ts';
import {
  Attributes,
  attribute,
  type Message,
  messageFlags,
  recordsIn,
  textIn,
} from './netlink-messages.ts';
import { families, words } from './socket-calls.ts';

export const RTM = {
  newLink: 16,
  delLink: 17,
  getLink: 18,
  newAddress: 20,
  delAddress: 21,
  getAddress: 22,
  newRoute: 24,
  delRoute: 25,
  getRoute: 26,
  newNeighbour: 28,
  delNeighbour: 29,
  getNeighbour: 30,
} as const;

const IFLA = { mac: 1, broadcast: 2, name: 3, link: 5, info: 18, mask: 29, netns: 37, names: 52 };
/** A name with more bytes can only be an alternative name, which has an attribute of its own. */
const NAME_BYTES_MAX = 15;
const IFLA_OTHER_NAME = 53;
const IFF = { up: 0x1, loopback: 0x8, noArp: 0x80, lowerUp: 0x1_0000 };
const IFA = { address: 1, local: 2, label: 3, broadcast: 4, lifetimes: 6, flags: 8, metric: 9 };
const IFA_F = { secondary: 0x1, noDad: 0x2, tentative: 0x40, noPrefixRoute: 0x200 };
const NDA = { address: 1, mac: 2 };
const SKIP_STATISTICS = 8;
const MACVLAN_PRIVATE = 1;
const NTF_USE = 1;
const FOREVER = 0xffff_ffff;

/** By their numbers, for addresses and routes. */
export const scopes: ReadonlyMap<number, string> = new Map([
  [0, 'global'],
  [200, 'site'],
  [253, 'link'],
  [254, 'host'],
  [255, 'nowhere'],
]);

/** The number of a name in such a table. A number stands for itself. */
export function numberOf(name: string, names: ReadonlyMap<number, string>): number {
  const number = names.entries().find(([, known]) => known === name)?.[0] ?? Number(name);
  if (!Number.isInteger(number)) throw new Error(`the kernel does not know "${name}"`);
  return number;
}

/** A device with the facts that only this folder needs. */
export interface Link extends Device {
  readonly index: number;
  readonly parentIndex: number | undefined;
  /** Such as `macvlan`; undefined for hardware. */
  readonly kind: string | undefined;
  /** The type of its hardware addresses, as ARP numbers them. */
  readonly hardware: number;
  readonly broadcastMac: string | undefined;
  /** It finds its neighbours by ARP and neighbour discovery, unlike a tunnel. */
  readonly hasNeighbours: boolean;
}

/** Asks for one device by its index or any of its names, or as a list for all. */
export function linkQuestion(device: number | string = 0): Buffer {
  const [index, name] = typeof device === 'number' ? [device, undefined] : [0, device];
  const isLong = Buffer.byteLength(name ?? '') > NAME_BYTES_MAX;
  return Buffer.concat([
    words(0, index, 0, 0),
    attribute(IFLA.mask, SKIP_STATISTICS),
    attribute(isLong ? IFLA_OTHER_NAME : IFLA.name, name),
  ]);
}

/** Asks for an IPv6 address on any device. IPv4 has no such question. */
export function addressQuestion(address: string): Message {
  const body = Buffer.concat([words(families.ipv6, 0), attribute(IFA.address, ipBytes(address))]);
  return { type: RTM.getAddress, flags: 0, body };
}

/** Without its addresses and the name of its parent. */
export function decodeLink(body: Buffer): Link {
  const flags = body.readUInt32LE(8);
  const all = new Attributes(body.subarray(16));
  const mac = all.bytes(IFLA.mac);
  const broadcast = all.bytes(IFLA.broadcast);
  return {
    index: body.readInt32LE(4),
    name: all.text(IFLA.name) ?? '',
    otherNames: recordsIn(all.bytes(IFLA.names)).map((record) => textIn(record.subarray(4))),
    isLoopback: (flags & IFF.loopback) !== 0,
    isUp: (flags & IFF.up) !== 0,
    hasCarrier: (flags & IFF.lowerUp) !== 0,
    hasNeighbours: (flags & (IFF.noArp | IFF.loopback)) === 0,
    addresses: [],
    hardware: body.readUInt16LE(2),
    mac: mac && macText(mac),
    broadcastMac: broadcast && macText(broadcast),
    parentIndex: all.bytes(IFLA.netns) ? undefined : all.number(IFLA.link),
    kind: all.nested(IFLA.info).text(1),
  };
}

/** Undefined: it is no IP address. */
export function decodeAddress(
  body: Buffer,
): { readonly index: number; readonly address: DeviceAddress } | undefined {
  const [family, prefix = 0, flags = 0, scope = 0] = body;
  const all = new Attributes(body.subarray(8));
  const local = all.bytes(IFA.local) ?? all.bytes(IFA.address);
  if (local === undefined || (family !== families.ipv4 && family !== families.ipv6))
    return undefined;
  const lifetimes = all.bytes(IFA.lifetimes);
  const broadcast = all.bytes(IFA.broadcast);
  const seconds = (at: number): number | undefined =>
    lifetimes?.readUInt32LE(at) === FOREVER ? undefined : lifetimes?.readUInt32LE(at);
  const address = {
    address: ipText(local),
    prefix,
    isSecondary: family === families.ipv4 && (flags & IFA_F.secondary) !== 0,
    isTentative: (flags & IFA_F.tentative) !== 0,
    lifetimeS: seconds(4),
    preferredS: seconds(0),
    broadcast: broadcast && ipText(broadcast),
    scope: scopes.get(scope) ?? String(scope),
    label: all.text(IFA.label),
  };
  return { index: body.readUInt32LE(4), address };
}

/** An entry of the kernel's cache of ARP and neighbour discovery. */
export interface Neighbour {
  readonly device: string;
  readonly address: string;
  readonly mac: string | undefined;
  /** `fixed`: an administrator has written it down, or the device resolves nothing. */
  readonly state: 'answered' | 'unanswered' | 'fixed' | 'none';
}

/** The bits of REACHABLE, STALE, DELAY and PROBE; of INCOMPLETE and FAILED; of NOARP and PERMANENT. */
const neighbourStates = [
  ['answered', 0x1e],
  ['unanswered', 0x21],
  ['fixed', 0xc0],
] as const;

export function decodeNeighbour(
  body: Buffer,
  nameOf: (index: number) => string,
): Neighbour | undefined {
  const all = new Attributes(body.subarray(12));
  const address = all.bytes(NDA.address);
  const mac = all.bytes(NDA.mac);
  if (address === undefined || (body[0] !== families.ipv4 && body[0] !== families.ipv6))
    return undefined;
  const [state = 'none'] = neighbourStates.find(([, bits]) => body.readUInt16LE(8) & bits) ?? [];
  const device = nameOf(body.readInt32LE(4));
  return { device, address: ipText(address), mac: mac && macText(mac), state };
}

export interface SetAddress {
  /** `add-address` fails if the address is there. */
  readonly kind: 'set-address' | 'add-address';
  readonly device: string;
  readonly address: string;
  readonly prefix: number;
  /** Undefined, here and below: for ever. */
  readonly lifetimeS?: number | undefined;
  readonly preferredS?: number | undefined;
  readonly broadcast?: string | undefined;
  readonly label?: string | undefined;
  readonly scope?: string | undefined;
  /** Of the route to its network. */
  readonly metric?: number | undefined;
  /** The kernel neither adds nor changes a route to its network. */
  readonly isWithoutRoute?: boolean | undefined;
}

/** IPv6 addresses are set without duplicate address detection, which would keep them unusable for a second. */
export type DeviceChange =
  | SetAddress
  | ({ readonly kind: 'delete-address' } & Pick<SetAddress, 'device' | 'address' | 'prefix'>)
  /** `resolve`: the kernel asks the network who has the address. */
  | { readonly kind: 'resolve' | 'forget'; readonly device: string; readonly address: string }
  | { readonly kind: 'link-up' | 'link-down' | 'delete-link'; readonly device: string }
  | {
      readonly kind: 'add-macvlan';
      readonly device: string;
      readonly parent: string;
      readonly mac: string;
    };

const { create, exclusive, replace } = messageFlags;

export function encodeDeviceChange(
  change: DeviceChange,
  indexOf: (name: string) => number,
): Message {
  const message = (type: number, flags: number, ...parts: readonly Buffer[]): Message => ({
    type,
    flags,
    body: Buffer.concat(parts),
  });
  if (change.kind === 'add-macvlan') {
    const data = attribute(2, attribute(1, MACVLAN_PRIVATE));
    return message(
      RTM.newLink,
      create | exclusive,
      words(0, 0, 0, 0),
      attribute(IFLA.name, change.device),
      attribute(IFLA.link, indexOf(change.parent)),
      attribute(IFLA.mac, macBytes(change.mac)),
      attribute(IFLA.info, Buffer.concat([attribute(1, 'macvlan'), data])),
    );
  }
  const index = indexOf(change.device);
  switch (change.kind) {
    case 'set-address':
    case 'add-address': {
      const flags = create | (change.kind === 'set-address' ? replace : exclusive);
      return message(RTM.newAddress, flags, ...placeOf(change, index), ...settingsOf(change));
    }
    case 'delete-address':
      return message(RTM.delAddress, 0, ...placeOf(change, index));
    case 'resolve':
    case 'forget': {
      const isAsked = change.kind === 'resolve';
      return message(
        isAsked ? RTM.newNeighbour : RTM.delNeighbour,
        isAsked ? create | replace : 0,
        words(familyOf(change.address), index, isAsked ? NTF_USE << 16 : 0),
        attribute(NDA.address, ipBytes(change.address)),
      );
    }
    case 'link-up':
    case 'link-down':
      return message(RTM.newLink, 0, words(0, index, Number(change.kind === 'link-up'), IFF.up));
    case 'delete-link':
      return message(RTM.delLink, 0, words(0, index, 0, 0));
  }
}

function placeOf(
  { address, prefix, scope }: Pick<SetAddress, 'address' | 'prefix' | 'scope'>,
  index: number,
): readonly Buffer[] {
  const usual = address.startsWith('127.') ? 'host' : 'global';
  const bytes = ipBytes(address);
  return [
    Buffer.of(familyOf(address), prefix, 0, numberOf(scope ?? usual, scopes)),
    words(index),
    attribute(IFA.local, bytes),
    attribute(IFA.address, bytes),
  ];
}

function settingsOf(change: SetAddress): readonly Buffer[] {
  const { address, lifetimeS = FOREVER, preferredS = FOREVER, broadcast, isWithoutRoute } = change;
  const isIpv6 = familyOf(address) === families.ipv6;
  return [
    attribute(IFA.lifetimes, words(preferredS, lifetimeS, 0, 0)),
    attribute(IFA.flags, (isIpv6 ? IFA_F.noDad : 0) | (isWithoutRoute ? IFA_F.noPrefixRoute : 0)),
    attribute(IFA.broadcast, broadcast === undefined ? undefined : ipBytes(broadcast)),
    attribute(IFA.label, isIpv6 ? undefined : change.label),
    attribute(IFA.metric, change.metric),
  ];
}
