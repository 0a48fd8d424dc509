// The rules of nftables for each duty, as text.

import { placeOfIdentity } from '../../../model/network/address-identity.ts';
import type { Duty } from '../model/protocol.ts';

/** Where the addresses of a duty are on this host. */
export interface Place {
  /** Each as its `addressIdentity`. */
  readonly addresses: readonly string[];
  /** Those of their networks in which the host has no address of its own, so that its route there goes with them. */
  readonly networks: readonly string[];
  /** The device with the cable, also below a virtual MAC. */
  readonly device: string;
  readonly mac: string;
  readonly virtualMac: string | undefined;
  /** An IPv4 address of the host's own on that device. */
  readonly ownAddress: string | undefined;
}

export interface Chain {
  readonly name: string;
  /** Undefined: other chains jump to it. */
  readonly hook?: string;
  readonly rules: readonly string[];
}

export interface Table {
  /** Family and name. */
  readonly name: string;
  readonly sets?: Readonly<Record<string, string>>;
  readonly chains: readonly Chain[];
}

/** The new owner remembers this many connections. With more it passes nothing on, so that new clients never suffer. */
const CONNECTIONS_MAX = 500_000;
const SYN = 'tcp flags & (syn | ack) == syn';

export function tablesOf(duty: Duty, place: Place): readonly Table[] {
  const name = tableName(duty.id);
  switch (duty.kind) {
    case 'keep':
      return [
        { name: `inet ${name}`, chains: [noRefusals(place)] },
        { name: `arp ${name}`, chains: [silence([place])] },
        ...(place.virtualMac ? [{ name: `netdev ${name}`, chains: [ownFrames(place)] }] : []),
      ];
    case 'close':
      return [{ name: `inet ${name}`, chains: [noRefusals(place), noNewClients(place)] }];
    case 'await':
      return [{ name: `inet ${name}`, chains: [noRefusals(place)] }];
    case 'pass':
      return [{ name: `netdev ${name}`, sets: passSets, chains: passChains(duty.formers, place) }];
  }
}

export function tableName(id: number): string {
  return `holdfast_handover_${id}`;
}

/** The set with the connections of this node to an address. */
export function setFor(address: string): string {
  return `own_${familyOf(address)}`;
}

/**
 * Linux answers ARP for each address with a local route, and names it in its own requests. IPv6 does neither.
 * A request without a sender is a probe, which gets an answer too.
 */
export function silence(places: readonly Place[]): Chain {
  const rules = places.flatMap(({ addresses, ownAddress = '0.0.0.0' }) => {
    const older = addresses.filter((address) => familyOf(address) === 'ip');
    const sender = `arp saddr ip { ${older.join(', ')} }`;
    return older.length === 0
      ? []
      : [`${sender} arp operation reply drop`, `${sender} arp saddr ip set ${ownAddress}`];
  });
  return { name: 'silence', hook: 'output priority 0', rules };
}

/**
 * Only the reset that answers a SYN has the sequence number 0. It is dropped after connection tracking has seen it, which then
 * forgets the attempt: the repeated SYN must find the NAT rule of a container that has started meanwhile.
 */
function noRefusals(place: Place): Chain {
  const rules = matches(place, 'saddr', 'oifname').map(
    ({ match }) => `oif != lo ${match} tcp flags & rst == rst tcp sequence 0 drop`,
  );
  return { name: 'refusals', hook: 'postrouting priority 200', rules };
}

function noNewClients(place: Place): Chain {
  const rules = matches(place, 'daddr', 'iifname').map(
    ({ match }) => `iif != lo ${match} ${SYN} drop`,
  );
  return { name: 'clients', hook: 'prerouting priority -300', rules };
}

/** The switch sends the frames for a virtual MAC to this node until the next one has announced it. */
function ownFrames(place: Place): Chain {
  const rules = matches(place, 'daddr').map(
    ({ match }) => `ether daddr ${place.virtualMac} ${match} meta pkttype set host`,
  );
  return { name: 'frames', hook: ingressOf(place), rules };
}

const passSets: Readonly<Record<string, string>> = {
  own_ip: connectionSet('ipv4_addr'),
  own_ip6: connectionSet('ipv6_addr'),
  full: 'type inet_proto; flags dynamic; size 1;',
};

function connectionSet(address: string): string {
  const end = `${address} . inet_service`;
  return `type ${end} . ${end}; flags dynamic; size ${CONNECTIONS_MAX};`;
}

/** The frames are passed on before the firewall and connection tracking see them, and only their MAC addresses change. */
function passChains(formers: readonly string[], place: Place): readonly Chain[] {
  const { device, mac, virtualMac } = place;
  const rules = matches(place, 'daddr').flatMap(({ family, match }) => {
    const connection = `${family} saddr . tcp sport . ${family} daddr . tcp dport`;
    const isOld = `${connection} != @own_${family} ether saddr != { ${formers.join(', ')} }`;
    const pass = `ether daddr set ${formers[0]} ether saddr set ${mac} fwd to "${device}"`;
    return [
      `${match} tcp flags & syn == syn add @own_${family} { ${connection} } accept`,
      `${match} tcp flags & syn == syn add @full { meta l4proto } accept`,
      ...(formers.length === 0 ? [] : [`${match} ${isOld} ${pass}`]),
    ];
  });
  // A device also sees frames for other hosts.
  const own = ['meta pkttype host', ...(virtualMac ? [`ether daddr ${virtualMac}`] : [])];
  return [
    { name: 'judge', rules: ['meta l4proto @full accept', ...rules] },
    { name: 'frames', hook: ingressOf(place), rules: own.map((match) => `${match} goto judge`) },
  ];
}

function ingressOf({ device }: Place): string {
  return `ingress device "${device}" priority 0`;
}

/** @param side limits a link-local address to its network, in a chain that sees all devices */
function matches(
  place: Place,
  field: 'saddr' | 'daddr',
  side?: 'iifname' | 'oifname',
): readonly { readonly family: string; readonly match: string }[] {
  const limitOf = (device: string | undefined): string => {
    if (device === undefined) return '';
    // The chain of a device also sees the tagged frames of its VLANs.
    if (side === undefined) return 'ether type ip6 ';
    return `${side} { "${[...new Set([device, place.device])].join('", "')}" } `;
  };
  return [...Map.groupBy(place.addresses, familyOf)].flatMap(([family, all]) =>
    [...Map.groupBy(all.map(placeOfIdentity), ({ device }) => limitOf(device))].map(
      ([limit, some]) => ({
        family,
        match: `${limit}${family} ${field} { ${some.map(({ address }) => address).join(', ')} }`,
      }),
    ),
  );
}

function familyOf(address: string): 'ip' | 'ip6' {
  return address.includes(':') ? 'ip6' : 'ip';
}

/** The commands that make a table without its rules. */
export function tableCommands(
  { name, sets = {}, chains }: Table,
  flags: string,
): readonly string[] {
  return [
    `add table ${name}${flags}`,
    ...Object.entries(sets).map(([set, text]) => `add set ${name} ${set} { ${text} }`),
    ...chains.map(
      ({ name: chain, hook }) =>
        `add chain ${name} ${chain}${hook ? ` { type filter hook ${hook}; }` : ''}`,
    ),
  ];
}

/** The commands that replace the rules of a table. Its sets keep their elements. */
export function ruleCommands({ name, chains }: Table): readonly string[] {
  return chains.flatMap(({ name: chain, rules }) => [
    `flush chain ${name} ${chain}`,
    ...rules.map((rule) => `add rule ${name} ${chain} ${rule}`),
  ]);
}
