import { keyOf } from '../../model/config-file/check-addresses.ts';
import { parseNetwork } from '../../model/networks.ts';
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
  readonly networks: ReadonlySet<string | undefined>;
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
  const taken = new Map<string, Address>();
  return found.map(({ first, on }) => {
    const before = new Map(taken);
    const lists = on.map(({ node, value }, i) => ({
      node,
      value: withFreeAddresses(value, i === 0 ? taken : new Map(before), remarks),
    }));
    return { name: first.value.name, on: lists };
  });
}

function addressKey({ ip }: Address): string {
  return keyOf(ip.replace(/\/.*/, ''));
}

function traitsOf(value: Instance): Traits {
  const networks = new Set(value.addresses.map(({ ip }) => parseNetwork(ip)));
  return { value, addresses: new Set(value.addresses.map(addressKey)), networks };
}

/** 0: they are not the same instance. A router id counts on one network only, and a name only where nothing else decides. */
function likeness(a: Traits, b: Traits): number {
  const hasAddress = !a.addresses.isDisjointFrom(b.addresses);
  const hasId = a.value.routerId === b.value.routerId && isSix(a.value) === isSix(b.value);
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

/** The cluster knows an address without its device, so it cannot have `fe80::1` on two networks. */
function withFreeAddresses(
  instance: Instance,
  taken: Map<string, Address>,
  remarks: Remarks,
): Instance {
  const addresses = instance.addresses.filter((address) => {
    const other = taken.get(addressKey(address));
    if (other === undefined) taken.set(addressKey(address), address);
    else {
      const place = ({ device }: Address): string => (device === undefined ? '' : ` on ${device}`);
      const text = `virtual_ipaddress ${address.ip}${place(address)}: a cluster can have an address only once, and has this one${place(other)}`;
      remarks.decide([], address.at, text, 'left-out');
    }
    return other === undefined;
  });
  return { ...instance, addresses };
}
