import type { PrimitiveConfig } from '../../../model/config.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { readAddressList } from '../../../model/network/address-list.ts';
import { networkOf } from '../../../model/network/networks.ts';

/** The routes of an address with `via: bgp`, such as `203.0.113.5/32`; none for any other resource. */
export function prefixesOf({
  agent,
  parameters: { via, ip = '', prefix },
}: Pick<PrimitiveConfig, 'agent' | 'parameters'>): readonly string[] {
  const list = via === 'bgp' && kindOf(agent).setsAddresses ? readAddressList(ip) : [];
  if (typeof list === 'string') return [];
  return list.map((text) => {
    const [address = '', length = prefix] = text.split('/');
    const bits = address.includes(':') ? 128 : 32;
    return networkOf(address, Number(length) <= bits ? Number(length) : bits);
  });
}
