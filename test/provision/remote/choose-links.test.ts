import { describe, expect, test } from 'vitest';
import { networkOf, parseNetwork } from '../../../src/model/network/networks.ts';
import { chooseLinks } from '../../../src/provision/remote/choose-links.ts';
import { faultText } from '../../../src/provision/remote/fault.ts';
import type { HostFacts } from '../../../src/provision/remote/host-facts.ts';
import { parseHostFacts } from '../../../src/provision/remote/host-facts.ts';
import { soundFacts } from './facts.ts';

function hosts(...facts: readonly HostFacts[]): ReadonlyMap<string, HostFacts> {
  return new Map(facts.map((it) => [it.hostname, it]));
}

describe('the paths of a new cluster', () => {
  test('are the networks that the servers share', () => {
    const bridge = { device: 'docker0', address: '172.17.0.1', prefix: 16 };
    const both = [1, 2].map((n) =>
      soundFacts(n, { addresses: [bridge, ...soundFacts(n).addresses] }),
    );
    const { networks, links, faults } = chooseLinks(hosts(...both), [], 7400);
    expect(networks).toEqual([
      { link: 'net0', network: '10.0.0.0/24' },
      { link: 'net1', network: '10.0.1.0/24' },
    ]);
    expect(links.get('host2')?.map(({ host }) => host)).toEqual(['10.0.0.2', '10.0.1.2']);
    expect(faults).toEqual([]);
  });

  test('are only those that were named, if any were', () => {
    const wanted = [{ link: 'back', network: '10.0.1.0/24' }];
    const { links } = chooseLinks(hosts(soundFacts(1), soundFacts(2)), wanted, 7401);
    expect(links.get('host1')).toEqual([{ link: 'back', host: '10.0.1.1', port: 7401 }]);
  });

  test('a server that lacks an address of the others is at fault', () => {
    const poor = soundFacts(3, { addresses: soundFacts(3).addresses.slice(0, 1) });
    const { faults } = chooseLinks(hosts(soundFacts(1), soundFacts(2), poor), [], 7400);
    expect(faults.map(faultText)).toEqual([
      'host3: has no address in 10.0.1.0/24, where host1, host2 have one; fix: give it one, or name the networks to use: --link NETWORK',
    ]);
  });

  test('servers in different networks take their first address each', () => {
    const far = soundFacts(2, { addresses: [{ device: 'e', address: '192.0.2.2', prefix: 24 }] });
    const { links, networks } = chooseLinks(hosts(soundFacts(1), far), [], 7400);
    expect(networks).toEqual([]);
    expect([...links.values()].flat().map(({ host }) => host)).toEqual(['10.0.0.1', '192.0.2.2']);
  });
});

describe('networks', () => {
  test.each([
    ['10.1.2.3', 24, '10.1.2.0/24'],
    ['10.1.2.3', 32, '10.1.2.3/32'],
    ['192.168.130.7', 17, '192.168.128.0/17'],
    ['2001:db8:0:1::7', 64, '2001:db8:0:1::/64'],
    ['fd00::1:2', 112, 'fd00::1:0/112'],
  ])('%s/%i is in %s', (address, prefix, network) => {
    expect(networkOf(address, prefix)).toBe(network);
    expect(parseNetwork(`${address}/${prefix}`)).toBe(network);
  });

  test.each(['10.0.0.0', '10.0.0.0/33', '10.0.0/8', 'x/8', '10.0.0.0/8/8'])('%s is none', (text) =>
    expect(parseNetwork(text)).toBeUndefined(),
  );
});

describe('the answers of a server', () => {
  test('are read line by line; fleeting and floating addresses do not count', () => {
    const facts = parseHostFacts(`hostname alpha
os debian
os-like
os-version 12
systemd 252
address 2: eth0    inet 10.0.0.1/24 brd 10.0.0.255 scope global eth0\\       valid_lft forever preferred_lft forever
address 2: eth0    inet 10.0.0.100/24 scope global secondary eth0\\       valid_lft 1sec preferred_lft 1sec
address 2: eth0    inet6 2001:db8::5/64 scope global temporary dynamic \\       valid_lft 600sec preferred_lft 60sec
address 3: eth1@if7    inet6 fd00::1/64 scope global \\       valid_lft forever preferred_lft forever
mtu eth0 1500
name bravo 10.0.0.2
name charlie
port-owner nginx
port-owner nginx
free /usr 900
cluster demo
cluster-id 1-2
node alpha
active yes
missing systemd:nginx
`);
    expect(facts.addresses).toEqual([
      { device: 'eth0', address: '10.0.0.1', prefix: 24 },
      { device: 'eth1', address: 'fd00::1', prefix: 64 },
    ]);
    expect(facts).toMatchObject({
      hostname: 'alpha',
      distribution: { id: 'debian', like: '', version: '12' },
      systemd: 252,
      mtus: { eth0: 1500 },
      names: { bravo: '10.0.0.2', charlie: '' },
      portOwners: ['nginx'],
      freeMb: { '/usr': 900 },
      member: { cluster: 'demo', clusterId: '1-2', node: 'alpha' },
      isActive: true,
      hasOldLog: false,
      missing: ['systemd:nginx'],
    });
  });
});
