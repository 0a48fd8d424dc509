import { describe, expect, test } from 'vitest';
import { isListenName, listenAddresses } from '../../src/model/network/listen-addresses.ts';

const host = [
  { device: 'lo', address: '127.0.0.1' },
  { device: 'lo', address: '::1' },
  { device: 'eth0', address: '192.0.2.1' },
  { device: 'eth1', address: '198.51.100.1' },
  { device: 'eth1', address: '2001:db8::1' },
  { device: 'eth1', address: 'fe80::1' },
];

describe('addresses to listen on', () => {
  test('without any, only programs on the host itself are served', () => {
    expect(listenAddresses([], host)).toEqual(['127.0.0.1', '::1']);
  });

  test('an address, a network and a device name those that the host has', () => {
    const local = ['127.0.0.1', '::1'];
    expect(listenAddresses(['192.0.2.1', '192.0.2.2'], host)).toEqual([...local, '192.0.2.1']);
    expect(listenAddresses(['198.51.100.0/24'], host)).toEqual([...local, '198.51.100.1']);
    expect(listenAddresses(['2001:db8::/32'], host)).toEqual([...local, '2001:db8::1']);
    expect(listenAddresses(['eth1'], host)).toEqual([...local, '198.51.100.1', '2001:db8::1']);
  });

  test('an address that stands for all leaves no room for another one of its family', () => {
    expect(listenAddresses(['0.0.0.0', 'eth0'], host)).toEqual(['0.0.0.0', '::1']);
    expect(listenAddresses(['::', 'eth0'], host)).toEqual(['::']);
  });

  test('a mistyped address is not taken for a device', () => {
    for (const text of ['192.0.2.1', '::', '10.0.0.0/8', 'eth1', 'bond0.100']) {
      expect(isListenName(text), text).toBe(true);
    }
    for (const text of ['192.0.2.256', '192.0.2', '10.0.0.0/33', 'a b', '', '2001:db8:::1']) {
      expect(isListenName(text), text).toBe(false);
    }
  });
});
