import { describe, expect, it } from 'vitest';
import { readAddressList } from '../../src/model/network/address-list.ts';

describe('the addresses of a resource', () => {
  it.each([
    ['192.0.2.1', ['192.0.2.1']],
    ['192.0.2.1/24, 2001:db8::1/64', ['192.0.2.1/24', '2001:db8::1/64']],
    ['192.0.2.9-192.0.2.11/24', ['192.0.2.9/24', '192.0.2.10/24', '192.0.2.11/24']],
    ['192.0.2.9-10', ['192.0.2.9', '192.0.2.10']],
    ['2001:db8::f-2001:db8::11/64', ['2001:db8::f/64', '2001:db8::10/64', '2001:db8::11/64']],
    ['2001:db8::f-10', ['2001:db8::f', '2001:db8::10']],
  ])('%s', (text, addresses) => {
    expect(readAddressList(text)).toEqual(addresses);
  });

  it.each([
    ['', 'ip is missing'],
    [' , ', 'ip is missing'],
    ['192.0.2.300', 'ip is not an IP address: 192.0.2.300'],
    ['192.0.2.9-192.0.3.1', 'ip is not an IP address: 192.0.2.9-192.0.3.1'],
    ['192.0.2.9-8', 'ip is not an IP address: 192.0.2.9-8'],
    ['192.0.2.9-', 'ip is not an IP address: 192.0.2.9-'],
    ['192.0.2.250-260', 'ip is not an IP address: 192.0.2.250-260'],
    ['192.0.2.1-3, 192.0.2.2/24', 'ip names 192.0.2.2 twice'],
    ['2001:db8::1-2001:db8::ffff', 'ip is not an IP address: 2001:db8::1-2001:db8::ffff'],
  ])('%s: %s', (text, reason) => {
    expect(readAddressList(text)).toBe(reason);
  });
});
