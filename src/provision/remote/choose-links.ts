import { networkOf } from '../../model/network/networks.ts';
import type { LocalLink } from '../local-types.ts';
import type { Fault } from './fault.ts';
import type { HostAddress, HostFacts } from './host-facts.ts';

/** A network that is to be a path of the cluster. */
export interface WantedLink {
  /** `net0` … by default. */
  readonly link: string;
  /** The network in the spelling of `networkOf`. */
  readonly network: string;
}

export interface ChosenLinks {
  /** The addresses of each host, by its name. */
  readonly links: ReadonlyMap<string, readonly LocalLink[]>;
  readonly networks: readonly WantedLink[];
  readonly faults: readonly Fault[];
}

/** More paths do not help, and each costs heartbeats. */
const linksMax = 4;

/**
 * The addresses on which the nodes reach each other: those in the networks that were named, else those in every
 * network that at least two hosts share. A host that lacks one is a fault: it would be the one that the next broken cable
 * cuts off.
 */
export function chooseLinks(
  hosts: ReadonlyMap<string, HostFacts>,
  wanted: readonly WantedLink[],
  port: number,
): ChosenLinks {
  const networks = wanted.length > 0 ? wanted : sharedNetworks(hosts);
  if (networks.length === 0) return byDefaultAddress(hosts, port);
  const faults: Fault[] = [];
  const links = new Map<string, readonly LocalLink[]>();
  for (const [name, facts] of hosts) {
    const own: LocalLink[] = [];
    for (const { link, network } of networks) {
      const [first] = facts.addresses.filter((it) => networkOf(it.address, it.prefix) === network);
      if (first === undefined) faults.push(noAddress(name, network, hosts, wanted.length > 0));
      else own.push({ link, host: first.address, port });
    }
    links.set(name, own);
  }
  return { links, networks, faults };
}

function noAddress(
  host: string,
  network: string,
  hosts: ReadonlyMap<string, HostFacts>,
  isNamed: boolean,
): Fault {
  const others = [...hosts].filter(([, facts]) => addressesIn(facts, network).length > 0);
  const names = others.map(([name]) => name).join(', ');
  const where = names === '' ? '' : `, where ${names} ${others.length === 1 ? 'has' : 'have'} one`;
  return {
    host,
    severity: 'fault',
    topic: 'address',
    text: `has no address in ${network}${where}`,
    fix: isNamed
      ? 'give it one, or leave that --link out'
      : 'give it one, or name the networks to use: --link NETWORK',
  };
}

/**
 * The networks, in the order in which the hosts list their addresses. A network in which two hosts have one address is
 * inside each of them.
 */
function sharedNetworks(hosts: ReadonlyMap<string, HostFacts>): readonly WantedLink[] {
  const found = new Map<string, HostAddress[]>();
  for (const facts of hosts.values()) {
    for (const address of facts.addresses) {
      if (address.prefix >= (address.address.includes(':') ? 128 : 32)) continue;
      const network = networkOf(address.address, address.prefix);
      const first = addressesIn(facts, network)[0];
      if (first === address) found.set(network, [...(found.get(network) ?? []), address]);
    }
  }
  const shared = [...found].filter(([, addresses]) => {
    const different = new Set(addresses.map(({ address }) => address));
    return addresses.length > 1 && different.size === addresses.length;
  });
  const old = shared.filter(([network]) => !network.includes(':'));
  // Both kinds of addresses on the same cables would be one path twice.
  const kept = old.length > 0 ? old : shared;
  return kept.slice(0, linksMax).map(([network], i) => ({ link: `net${i}`, network }));
}

/** Hosts in different networks, with routers in between. */
function byDefaultAddress(hosts: ReadonlyMap<string, HostFacts>, port: number): ChosenLinks {
  const faults: Fault[] = [];
  const links = new Map<string, readonly LocalLink[]>();
  for (const [host, { addresses }] of hosts) {
    const first = addresses.find(({ address }) => !address.includes(':')) ?? addresses[0];
    links.set(host, first === undefined ? [] : [{ link: 'net0', host: first.address, port }]);
    if (first !== undefined) continue;
    const text = 'has no address that others could reach';
    const fix = 'give it one: ip address add …, and in /etc/network/interfaces';
    faults.push({ host, severity: 'fault', topic: 'address', text, fix });
  }
  return { links, networks: [], faults };
}

function addressesIn(facts: HostFacts, network: string): readonly HostAddress[] {
  return facts.addresses.filter(({ address, prefix }) => networkOf(address, prefix) === network);
}
