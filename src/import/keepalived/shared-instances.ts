import {
  addressIdentity,
  isLinkLocal,
  mayBeSameAddress,
  type PlacedAddress,
  plainAddress,
} from '../../model/network/address-identity.ts';
import { parseNetwork } from '../../model/network/networks.ts';
import type { Address, Instance, NodeSettings } from './node-settings.ts';
import type { OfNode } from './per-node.ts';
import type { Remarks } from './remarks.ts';

/** One instance on all nodes that have it. */
export interface SharedInstance {
  /** Its name on the first of them. */
  readonly name: string;
  readonly on: readonly OfNode<Instance>[];
}

interface Traits {
  readonly value: Instance;
  readonly addresses: ReadonlySet<string>;
  readonly identities: ReadonlySet<string>;
  readonly networks: ReadonlySet<string | undefined>;
}

/** An address in the file of one node. */
interface Use extends PlacedAddress {
  readonly node: string | undefined;
  readonly on: SharedInstance['on'];
}

/** The instances of all nodes, paired as VRRP pairs them. Each address is in one of them only. */
export function sharedInstances(
  nodes: readonly NodeSettings[],
  remarks: Remarks,
): readonly SharedInstance[] {
  const found: { readonly first: Traits; readonly on: OfNode<Instance>[] }[] = [];
  for (const { node, instances } of nodes) {
    const own = instances.map(traitsOf);
    const pairs = own
      .flatMap((it) => found.map((to) => ({ it, to, score: likeness(it, to.first) })))
      .filter(({ score }) => score > 0)
      .toSorted((a, b) => b.score - a.score);
    const paired = new Set<object>();
    for (const { it, to } of pairs) {
      if (paired.has(it) || paired.has(to)) continue;
      paired.add(it).add(to);
      to.on.push({ node, value: it.value });
    }
    for (const first of own.filter((it) => !paired.has(it)))
      found.push({ first, on: [{ node, value: first.value }] });
  }
  const taken = new Map<string, readonly Use[]>();
  return found.map(({ first, on }) => {
    const lists = on.map((own) => ({ ...own, value: withFreeAddresses(own, on, taken, remarks) }));
    return { name: first.value.name, on: lists };
  });
}

function placeOf({ ip, device }: Address): PlacedAddress {
  return { address: plainAddress(ip), device };
}

function traitsOf(value: Instance): Traits {
  const places = value.addresses.map(placeOf);
  return {
    value,
    addresses: new Set(places.map(({ address }) => address)),
    identities: new Set(places.map(addressIdentity)),
    networks: new Set(value.addresses.map(({ ip }) => parseNetwork(ip))),
  };
}

/** 0: they are not the same instance. A router id counts on one network only, and a name only where nothing else decides. */
function likeness(a: Traits, b: Traits): number {
  const hasId = a.value.routerId === b.value.routerId && isSix(a.value) === isSix(b.value);
  // The device of a link-local address may have another name on each node.
  const compared = hasId ? 'addresses' : 'identities';
  const hasAddress = !a[compared].isDisjointFrom(b[compared]);
  const hasNetwork = !a.networks.isDisjointFrom(b.networks);
  const hasDevice = a.value.device === b.value.device;
  const hasName = a.value.name === b.value.name;
  const isNear = a.value.routerId === undefined ? hasName : hasNetwork || hasDevice || hasName;
  if (!hasAddress && !(hasId && isNear)) return 0;
  return [hasAddress, hasId, hasNetwork, hasDevice, hasName].reduce(
    (sum, it) => sum * 2 + Number(it),
    0,
  );
}

function isSix({ addresses }: Instance): boolean {
  return addresses[0]?.ip.includes(':') === true;
}

/** The first node of an instance decides on its addresses. Names of devices are compared within one node where that is possible. */
function withFreeAddresses(
  { node, value: instance }: OfNode<Instance>,
  on: SharedInstance['on'],
  taken: Map<string, readonly Use[]>,
  remarks: Remarks,
): Instance {
  const counts = (use: Use): boolean => {
    const isFirst = use.node === use.on[0]?.node;
    if (isLinkLocal(use.address))
      return use.node === node || (isFirst && use.on !== on && node === on[0]?.node);
    return use.on === on ? use.node === node : isFirst;
  };
  const addresses = instance.addresses.filter((address) => {
    const own = { ...placeOf(address), node, on };
    const uses = taken.get(own.address) ?? [];
    const other = uses.find((use) => counts(use) && mayBeSameAddress(use, own));
    if (other === undefined) taken.set(own.address, [...uses, own]);
    else {
      const place = ({ device }: Address | Use): string =>
        device === undefined ? '' : ` on ${device}`;
      const text = `virtual_ipaddress ${address.ip}${place(address)}: a cluster can have an address only once, and has this one${place(other)}`;
      remarks.decide([], address.at, text, 'left-out');
    }
    return other === undefined;
  });
  return { ...instance, addresses };
}

/** An address of the first node in the instance of another one. Repeated addresses pair by their device, or else in their order. */
export function counterpartOf(
  address: Address,
  first: Instance,
  other: Instance,
): Address | undefined {
  const [own = [], others = []] = [first, other].map(({ addresses }) =>
    addresses.filter(({ ip }) => ip === address.ip),
  );
  const hasSameNames = others.every(({ device }) => own.some((it) => it.device === device));
  return hasSameNames
    ? others.find(({ device }) => device === address.device)
    : others[own.indexOf(address)];
}
