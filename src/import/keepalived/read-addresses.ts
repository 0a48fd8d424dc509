import { isAddress } from '../../model/network/ip-address.ts';
import type { Address, VirtualMac } from './node-settings.ts';
import type { Statement } from './parse.ts';
import type { Remarks } from './remarks.ts';
import { readMacWish, type VirtualMacs } from './virtual-macs.ts';

/** Options of an address that have a value. */
const valued: ReadonlySet<string> = new Set(
  'dev label scope brd broadcast peer preferred_lft track_group'.split(' '),
);

/** An address as it is written. */
interface Written extends Omit<Address, 'mac'> {
  /** It has the option `use_vmac`. */
  readonly wantsMac: boolean;
}

/** The addresses of a `vrrp_instance`. */
export function readAddresses(
  instance: Statement,
  macs: VirtualMacs,
  path: readonly string[],
  remarks: Remarks,
): readonly Address[] {
  const find = (name: string): Statement | undefined => remarks.last(instance, name);
  const device = find('interface')?.values[0];
  const lists = instance.block.filter(({ name }) => /^virtual_ipaddress(?:_excluded)?$/.test(name));
  const items = lists.flatMap(({ block }) => block);
  remarks.use([...lists, ...items]);
  const written = items.flatMap((item) => readAddress(item, device, path, remarks));
  // Of a repeated address the first place counts, and the last options.
  const once = new Map(written.map((it) => [`${it.ip.replace(/\/.*/, '')} ${it.device}`, it]));
  const addresses = [...once.values()];
  for (const { ip, at } of new Set(written).difference(new Set(addresses)))
    remarks.adapted(path, at, `${ip} is repeated: the options of its last line count`);
  const own = find('use_vmac');
  const hasMacs = find('use_vmac_addr') !== undefined;
  const routerId = Number(find('virtual_router_id')?.values[0]);
  const isValid = Number.isInteger(routerId) && routerId >= 1 && routerId <= 255;
  const wish = readMacWish(own?.values ?? [], routerId);
  if (own !== undefined && !isValid) remarks.without(path, own, 'it needs a virtual_router_id');
  else if (own !== undefined && wish.others.length > 0) {
    remarks.leftOut(path, own.at, `${wish.others.join(' ')} of use_vmac: there is no counterpart`);
  }
  const isSix = (ip: string = ''): boolean => ip.includes(':');
  const macOf = (address: Written): VirtualMac | undefined => {
    const isMain = address.device === device && isSix(address.ip) === isSix(addresses[0]?.ip);
    if (isMain && own !== undefined) return macs.of(wish, device, isSix(address.ip));
    const isWanted = address.wantsMac || (!isMain && hasMacs);
    const unnamed = { ...wish, name: undefined };
    return isWanted ? macs.of(unnamed, address.device, isSix(address.ip)) : undefined;
  };
  return addresses.map((it) => ({
    ip: it.ip,
    device: it.device,
    label: it.label,
    at: it.at,
    mac: isValid ? macOf(it) : undefined,
  }));
}

function readAddress(
  { name, values, at }: Statement,
  device: string | undefined,
  path: readonly string[],
  remarks: Remarks,
): readonly Written[] {
  if (!isAddress(name)) {
    remarks.decide(path, at, `'${name}' is not an IP address`, 'left-out');
    return [];
  }
  const isSix = name.includes(':');
  const ip = name.includes('/') ? name : `${name}/${isSix ? 128 : 32}`;
  let address: Written = { ip, device, label: undefined, wantsMac: false, at };
  const rest = [...values];
  const without: string[] = [];
  for (let option = rest.shift(); option !== undefined; option = rest.shift()) {
    const value = valued.has(option) ? (rest.shift() ?? '') : undefined;
    if (option === 'dev') address = { ...address, device: value };
    else if (option === 'use_vmac') address = { ...address, wantsMac: true };
    else if (option === 'label' && !isSix && /^\w[\w.:-]{0,14}$/.test(value ?? '')) {
      address = { ...address, label: value };
    } else if (option !== 'scope' || value !== 'global') {
      without.push([option, ...(value === undefined ? [] : [value])].join(' '));
    }
  }
  if (without.length > 0) {
    remarks.leftOut(path, at, `${without.join(', ')} of ${ip}: there is no counterpart`);
  }
  return [address];
}
