/**
 * Routes between the messages of rtnetlink(7) and the words of ip-route(8), which the guard's shell needs. Where `isBatchable`
 * refuses a route, only this file reads its words, and values such as `rtt` and `encap` stay as the kernel has them.
 */

import {
  ignoredProtocols,
  type Route,
  type RouteChange,
  routeProtocols,
  routeTables,
} from '../routes/route.ts';
import { familyOf, ipBytes, ipText } from './address-bytes.ts';
import { numberOf, RTM, scopes } from './device-messages.ts';
import {
  Attributes,
  attribute,
  type Message,
  messageFlags,
  recordsIn,
} from './netlink-messages.ts';
import { families, words } from './socket-calls.ts';

const RTA = {
  destination: 1,
  from: 2,
  device: 4,
  gateway: 5,
  metric: 6,
  source: 7,
  options: 8,
  hops: 9,
  realm: 11,
  cache: 12,
  table: 15,
  via: 18,
  preference: 20,
  encapType: 21,
  encap: 22,
  hopObject: 30,
};
const ONLINK = 0x4;
const CLONED = 0x200;
const LOCAL_TABLE = 255;
const KERNEL = 2;
const NOWHERE = 255;
const LOCKS = 1;

/** The position in each of these lists is the kernel's number. */
const types = ' unicast local broadcast anycast multicast blackhole unreachable prohibit throw';
const routeTypes = types.split(' ');
/** Block lists consist of these. They have no device, so only a source can tie one to an address. */
const rejecting = new Set(
  ['blackhole', 'unreachable', 'prohibit'].map((it) => routeTypes.indexOf(it)),
);
const preferences = ['medium', 'high', '', 'low'];
const options = `  mtu window rtt rttvar ssthresh cwnd advmss reordering hoplimit initcwnd features rto_min initrwnd quickack congctl fastopen_no_cookie`;
const routeOptions = options.split(' ');

type NameOf = (index: number) => string;
type IndexOf = (name: string) => number;

/** Undefined: the route is of no interest, because it expires or only rejects packets, or the kernel or a routing daemon looks after it. */
export function decodeRoute(body: Buffer, nameOf: NameOf): Route | undefined {
  const [family, , , , , protocol = 0, , type = 1] = body;
  if (family !== families.ipv4 && family !== families.ipv6) return undefined;
  if (ignoredProtocols.includes(protocol) || body.readUInt32LE(8) & CLONED) return undefined;
  const all = new Attributes(body.subarray(12));
  const table = all.number(RTA.table) ?? body[4] ?? 0;
  const expires = all.bytes(RTA.cache)?.readInt32LE(8) ?? 0;
  if ((table === LOCAL_TABLE && protocol === KERNEL) || expires !== 0) return undefined;
  const source = all.bytes(RTA.source);
  if (source === undefined && rejecting.has(type)) return undefined;
  const [firstHop] = recordsIn(all.bytes(RTA.hops));
  const index = all.number(RTA.device) ?? firstHop?.readInt32LE(4);
  return {
    isIpv6: family === families.ipv6,
    table: routeTables.get(table) ?? String(table),
    destination: destinationIn(body, all),
    metric: String(all.number(RTA.metric) ?? 0),
    protocol: routeProtocols.get(protocol) ?? String(protocol),
    source: source && ipText(source),
    device: index ? nameOf(index) : undefined,
    path: pathIn(body, all, nameOf),
  };
}

function destinationIn(body: Buffer, all: Attributes): string {
  const [family, prefix = 0, fromPrefix = 0, tos = 0, , , , type = 1] = body;
  const network = (bytes: Buffer | undefined, length: number): string => {
    if (bytes === undefined) return family === families.ipv6 ? '::/0' : '0.0.0.0/0';
    return length === 8 * bytes.length ? ipText(bytes) : `${ipText(bytes)}/${length}`;
  };
  return [
    ...(type === 1 ? [] : [routeTypes[type]]),
    network(all.bytes(RTA.destination), prefix),
    ...(fromPrefix === 0 ? [] : ['from', network(all.bytes(RTA.from), fromPrefix)]),
    ...(tos === 0 ? [] : ['tos', `0x${tos.toString(16).padStart(2, '0')}`]),
  ].join(' ');
}

function pathIn(body: Buffer, all: Attributes, nameOf: NameOf): string {
  const scope = body[6] ?? 0;
  const object = all.number(RTA.hopObject);
  const preference = all.number(RTA.preference);
  // The kernel also reports the gateways of a next hop object, but a request must name only the object.
  const isOwn = object === undefined;
  const hops = recordsIn(isOwn ? all.bytes(RTA.hops) : undefined).flatMap((hop) => [
    'nexthop',
    ...hopIn(new Attributes(hop.subarray(8)), hop.readInt32LE(4), nameOf),
    `weight ${(hop[3] ?? 0) + 1}`,
    ...((hop[2] ?? 0) & ONLINK ? ['onlink'] : []),
  ]);
  return [
    ...(isOwn ? hopIn(all, all.number(RTA.device), nameOf) : [`nhid ${object}`]),
    ...(scope === 0 ? [] : [`scope ${scopes.get(scope) ?? scope}`]),
    ...(isOwn && body.readUInt32LE(8) & ONLINK ? ['onlink'] : []),
    ...optionsIn(all.nested(RTA.options)),
    ...(preference === undefined ? [] : [`pref ${preferences[preference]}`]),
    ...hops,
  ].join(' ');
}

function hopIn(all: Attributes, index: number | undefined, nameOf: NameOf): readonly string[] {
  const [gateway, via, encap] = [RTA.gateway, RTA.via, RTA.encap].map((type) => all.bytes(type));
  return [
    ...(encap ? [`encap ${all.number(RTA.encapType)}:${encap.toString('hex')}`] : []),
    ...(gateway ? [`via ${ipText(gateway)}`] : []),
    ...(via ? [`via ${via.length > 6 ? 'inet6' : 'inet'} ${ipText(via.subarray(2))}`] : []),
    ...(index ? [`dev ${nameOf(index)}`] : []),
    ...(all.bytes(RTA.realm) ? [`realm ${all.number(RTA.realm)}`] : []),
  ];
}

function optionsIn(all: Attributes): readonly string[] {
  const locks = all.number(LOCKS) ?? 0;
  return routeOptions.flatMap((name, type) => {
    const isLocked = (locks & (1 << type)) !== 0;
    if (name === '' || (all.bytes(type) === undefined && !isLocked)) return [];
    const value = name === 'congctl' ? all.text(type) : (all.number(type) ?? 0);
    return `${name} ${isLocked ? 'lock ' : ''}${value}`;
  });
}

const { create, exclusive, replace, append } = messageFlags;
const verbFlags: Readonly<Record<RouteChange['verb'], number>> = {
  add: create | exclusive,
  replace: create | replace,
  prepend: create,
  append: create | append,
  del: 0,
};

export function encodeRouteChange({ verb, route }: RouteChange, indexOf: IndexOf): Message {
  const { isIpv6, destination, source, metric } = route;
  const selectors = destination.split(' ');
  const type = routeTypes.includes(selectors[0] ?? '') ? selectors.shift() : 'unicast';
  const to = networkIn(selectors[0]);
  const from = networkIn(wordAfter('from', selectors));
  const [first = [], ...hops] = route.path.split(/(?:^| )nexthop /).map((it) => it.split(' '));
  const [scope, preference, object] = ['scope', 'pref', 'nhid'].map((it) => wordAfter(it, first));
  const usualScope = verb === 'del' ? NOWHERE : 0;
  const device = wordAfter('dev', first);
  const body = Buffer.concat([
    Buffer.of(isIpv6 ? families.ipv6 : families.ipv4, to.prefix, from.prefix),
    Buffer.of(Number(wordAfter('tos', selectors) ?? 0), 0),
    Buffer.of(numberOf(route.protocol, routeProtocols)),
    Buffer.of(scope ? numberOf(scope, scopes) : usualScope, routeTypes.indexOf(type ?? '')),
    words(first.includes('onlink') ? ONLINK : 0),
    attribute(RTA.table, numberOf(route.table, routeTables)),
    attribute(RTA.destination, to.bytes),
    attribute(RTA.from, from.bytes),
    attribute(RTA.metric, Number(metric) || undefined),
    attribute(RTA.source, source === undefined ? undefined : ipBytes(source)),
    attribute(RTA.device, device === undefined ? undefined : indexOf(device)),
    attribute(RTA.hopObject, object === undefined ? undefined : Number(object)),
    attribute(RTA.preference, preference && Buffer.of(preferences.indexOf(preference))),
    ...hopAttributes(first, isIpv6),
    listAttribute(RTA.options, optionAttributes(first)),
    listAttribute(
      RTA.hops,
      hops.map((hop) => encodeHop(hop, isIpv6, indexOf)),
    ),
  ]);
  return { type: verb === 'del' ? RTM.delRoute : RTM.newRoute, flags: verbFlags[verb], body };
}

/** Asks which way a packet to this address would take. */
export function routeQuestion(address: string): Message {
  const bytes = ipBytes(address);
  const header = words(familyOf(address) | ((8 * bytes.length) << 8), 0, 0);
  const body = Buffer.concat([header, attribute(RTA.destination, bytes)]);
  return { type: RTM.getRoute, flags: 0, body };
}

export interface Way {
  readonly device: string;
  /** The address is in the network of the device. */
  readonly isDirect: boolean;
}

export function decodeWay(body: Buffer, nameOf: NameOf): Way {
  const all = new Attributes(body.subarray(12));
  const isDirect = (all.bytes(RTA.gateway) ?? all.bytes(RTA.via)) === undefined;
  return { device: nameOf(all.number(RTA.device) ?? 0), isDirect };
}

function wordAfter(name: string, all: readonly string[], skipped: string = ''): string | undefined {
  // A device may be named like a keyword.
  const at = all.findIndex((word, position) => word === name && all[position - 1] !== 'dev');
  return at < 0 ? undefined : all[at + (all[at + 1] === skipped ? 2 : 1)];
}

function networkIn(text: string | undefined): { readonly bytes?: Buffer; readonly prefix: number } {
  const [address, prefix] = text?.split('/') ?? [];
  if (address === undefined || prefix === '0') return { prefix: 0 };
  const bytes = ipBytes(address);
  return { bytes, prefix: prefix === undefined ? 8 * bytes.length : Number(prefix) };
}

function listAttribute(type: number, items: readonly Buffer[]): Buffer {
  return attribute(type, items.length === 0 ? undefined : Buffer.concat(items));
}

function hopAttributes(hop: readonly string[], isIpv6: boolean): readonly Buffer[] {
  const gateway = wordAfter('via', hop, isIpv6 ? 'inet' : 'inet6');
  const [encapType, encap] = wordAfter('encap', hop)?.split(':') ?? [];
  const realm = wordAfter('realm', hop);
  const parts = [attribute(RTA.realm, realm === undefined ? undefined : Number(realm))];
  if (encap !== undefined) {
    parts.push(attribute(RTA.encap | 0x8000, Buffer.from(encap, 'hex')));
    parts.push(attribute(RTA.encapType, Buffer.of(Number(encapType), 0)));
  }
  if (gateway === undefined) return parts;
  if (gateway.includes(':') === isIpv6) return [...parts, attribute(RTA.gateway, ipBytes(gateway))];
  const via = Buffer.concat([Buffer.of(familyOf(gateway), 0), ipBytes(gateway)]);
  return [...parts, attribute(RTA.via, via)];
}

function encodeHop(hop: readonly string[], isIpv6: boolean, indexOf: IndexOf): Buffer {
  const device = wordAfter('dev', hop);
  const index = device === undefined ? 0 : indexOf(device);
  const record = Buffer.concat([words(0, index), ...hopAttributes(hop, isIpv6)]);
  record.writeUInt16LE(record.length);
  record.set([hop.includes('onlink') ? ONLINK : 0, Number(wordAfter('weight', hop) ?? 1) - 1], 2);
  return record;
}

function optionAttributes(path: readonly string[]): readonly Buffer[] {
  let locks = 0;
  const parts = routeOptions.flatMap((name, type) => {
    const value = name === '' ? undefined : wordAfter(name, path, 'lock');
    if (value === undefined) return [];
    if (wordAfter(name, path) === 'lock') locks |= 1 << type;
    return attribute(type, name === 'congctl' ? value : Number(value));
  });
  return locks === 0 ? parts : [...parts, attribute(LOCKS, locks)];
}
