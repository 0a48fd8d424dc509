import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import { Addresses, type HeldAddress } from '../../../src/runtime/gate/addresses.ts';
import type { DeviceAddress } from '../../../src/runtime/gate/devices.ts';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { prefixDoubts } from '../../../src/runtime/resources/prefix-doubts.ts';
import { readDevices } from '../../runtime/ip-json.ts';
import { TwoNetworks } from './network.ts';
import { until } from './support.ts';

const own = '10.99.0.1';
const floating: HeldAddress = {
  instance: instanceId('vip'),
  address: '10.99.0.50',
  prefix: 24,
  device: 'net0',
};
const other: HeldAddress = { ...floating, address: '10.99.0.51' };

/**
 * `promote_secondaries` decides what the kernel does with the other addresses of a network when the first one goes. It is
 * off by default, and a container may not change it.
 */
describe.each(['0', '1'])("the host's own address, with promote_secondaries=%s", (promotes) => {
  let networks: TwoNetworks;
  let addresses: Addresses;
  let held: readonly HeldAddress[];
  let renewal: NodeJS.Timeout;
  let forMs: number;

  beforeEach(() => {
    networks = new TwoNetworks();
    const setting = `net.ipv4.conf.net0.promote_secondaries=${promotes}`;
    networks.run(networks.left, 'sysctl', '-qw', setting);
    addresses = new Addresses(new Network(networks.path(networks.left)));
    held = [];
    forMs = 0;
    renewal = setInterval(() => addresses.renew(held, forMs), 200);
  });
  afterEach(() => {
    clearInterval(renewal);
    addresses.close();
    networks.remove();
  });

  const ip = (...argv: string[]): string => networks.ip(networks.left, ...argv);
  const set = (item: HeldAddress): Promise<string | undefined> => {
    held = [...held, item];
    return new Promise((resolve) => addresses.set(item, resolve));
  };
  const remove = (item: HeldAddress): Promise<string | undefined> => {
    held = held.filter((it) => it !== item);
    return new Promise((resolve) => addresses.remove(item, resolve));
  };
  function found(address: string): readonly DeviceAddress[] {
    const devices = readDevices(
      JSON.parse(ip('-json', 'addr', 'show', 'dev', 'net0')) as unknown[],
    );
    return devices.flatMap((device) => device.addresses.filter((it) => it.address === address));
  }
  const source = (): string | undefined => / src (\S+)/.exec(ip('route', 'get', '10.99.0.2'))?.[1];
  /** Only behind the own one, as after an ordinary start. */
  const isBehind = (address: string): boolean => {
    const forms = found(address);
    return forms.length === 1 && forms[0]?.prefix === 24 && forms[0].isSecondary;
  };

  const isAlone = (address: string): boolean =>
    found(address).length === 1 && found(address)[0]?.prefix === 32;

  async function expectOwnFirst(): Promise<void> {
    await until(() => isBehind(floating.address) && source() === own);
    expect(found(own)).toMatchObject([{ prefix: 24, isSecondary: false, lifetimeS: undefined }]);
    expect(ip('route', 'show', 'dev', 'net0').trim().split('\n')).toHaveLength(1);
  }

  test('is the first one again after a restart of the network', async () => {
    await set(floating);
    await set(other);
    ip('addr', 'flush', 'dev', 'net0');
    await until(() => isAlone(floating.address) && isAlone(other.address));
    ip('addr', 'add', `${own}/24`, 'dev', 'net0');
    expect(source()).toBe(own);
    await expectOwnFirst();
    await remove(floating);
    await remove(other);
    expect(found(own)).toHaveLength(1);
    expect(found(floating.address)).toEqual([]);
  });

  test('has the floating one behind it once, however long a renewal is for', async () => {
    ip('addr', 'del', `${own}/24`, 'dev', 'net0');
    forMs = 30_000;
    await set(floating);
    await until(
      () => isAlone(floating.address) && (found(floating.address)[0]?.lifetimeS ?? 0) > 2,
    );
    ip('addr', 'add', `${own}/24`, 'dev', 'net0');
    await expectOwnFirst();
  });

  test('is the first one again where it was removed and set within a moment, as DHCP clients do', async () => {
    await set(floating);
    for (let i = 0; i < 3; i += 1) {
      ip('addr', 'del', `${own}/24`, 'dev', 'net0');
      ip('addr', 'add', `${own}/24`, 'dev', 'net0');
      await expectOwnFirst();
    }
  });

  test('survives where an earlier version had made a floating one the first', async () => {
    const lifetime = ['valid_lft', '2', 'preferred_lft', '1'];
    ip('addr', 'flush', 'dev', 'net0');
    ip('addr', 'add', '10.99.0.50/24', 'dev', 'net0', ...lifetime);
    ip('addr', 'add', `${own}/24`, 'brd', '+', 'dev', 'net0', 'label', 'net0:1');
    await set(floating);
    await expectOwnFirst();
    expect(found(own)).toMatchObject([{ label: 'net0:1', broadcast: '10.99.0.255' }]);
  });

  test('is neither taken over nor removed as a floating one', async () => {
    const mistyped = { ...floating, address: own };
    expect(await set(mistyped)).toBe('10.99.0.1 is a static address of this host (net0)');
    held = [];
    expect(await remove(mistyped)).toBeUndefined();
    expect(found(own)).toMatchObject([{ lifetimeS: undefined }]);
  });

  test('is the source also if the floating one has another prefix length, which gets a warning', async () => {
    const sourceFor = (peer: string): string | undefined =>
      / src (\S+)/.exec(ip('route', 'get', peer))?.[1];
    for (const [address, prefix, peer, expected] of [
      ['10.99.0.50', 25, '10.99.0.2', `${own}/24`],
      ['10.99.0.50', 16, '10.99.7.7', `${own}/24`],
      ['10.99.3.50', 16, '10.99.7.7', `${own}/24`],
      ['fd99::50', 112, 'fd99::2', 'fd99::1/64'],
      ['fd99::50', 48, 'fd99:0:0:7::7', 'fd99::1/64'],
    ] as const) {
      const item = { ...floating, address, prefix };
      expect(await set(item)).toBeUndefined();
      expect(sourceFor(peer)).toBe(expected.split('/')[0]);
      const devices = readDevices(JSON.parse(ip('-json', 'addr', 'show')) as unknown[]);
      expect(prefixDoubts({ ip: `${address}/${prefix}`, device: 'net0' }, 'left', devices)).toEqual(
        [expect.stringContaining(`/${prefix}, but left has ${expected} on net0`)],
      );
      expect(prefixDoubts({ ip: '10.99.0.60/24,10.99.0.61/32,fd99::60' }, 'left', devices)).toEqual(
        [],
      );
      await remove(item);
    }
  });

  test('is the source again where an earlier version has left a route for a part of its network', async () => {
    ip('addr', 'add', '10.99.0.50/32', 'dev', 'net0', 'valid_lft', '30', 'preferred_lft', '1');
    ip(
      'route',
      'add',
      '10.99.0.0/25',
      'dev',
      'net0',
      'src',
      '10.99.0.50',
      'metric',
      '1000000',
      'proto',
      '77',
    );
    expect(source()).toBe(floating.address);
    await set({ ...floating, prefix: 25 });
    await until(() => source() === own);
    expect(found(floating.address)).toHaveLength(1);
  });

  test('may be missing: a floating one reaches its network all the same, and so do those that stay', async () => {
    ip('addr', 'del', `${own}/24`, 'dev', 'net0');
    await set(floating);
    await set(other);
    expect(source()).toBe(floating.address);
    await remove(floating);
    expect(source()).toBe(other.address);
    await remove(other);
    expect(() => source()).toThrow();
  });
});
