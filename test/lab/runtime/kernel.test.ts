import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { NetworkReports } from '../../../src/runtime/kernel/network-reports.ts';
import { otherHolders } from '../../../src/runtime/resources/holder-questions.ts';
import { readDevices } from '../../runtime/ip-json.ts';
import { readRoute } from '../../runtime/ip-route.ts';
import { TwoNetworks } from './network.ts';
import { until } from './support.ts';

let networks: TwoNetworks;
let network: Network;

const ip = (command: string): string => networks.ip(networks.left, ...command.split(' '));
const batch = (commands: readonly string[]): void => {
  execFileSync('ip', ['-n', networks.left, '-batch', '-'], { input: `${commands.join('\n')}\n` });
};

beforeEach(async () => {
  networks = new TwoNetworks();
  network = new Network(networks.path(networks.left));
  const isReady = (name: string): boolean =>
    /fe80::(?!.*tentative)/.test(networks.ip(name, 'addr', 'show', 'net0'));
  await until(() => [networks.left, networks.right].every(isReady));
});
afterEach(async () => {
  await network.close();
  networks.remove();
});

describe('devices', () => {
  test('are read as ip shows them', async () => {
    batch([
      'link add gw link net0 address 02:68:00:00:00:01 type macvlan mode private',
      'link add br0 type bridge',
      'link property add dev br0 altname enp0s31f6-with-a-long-name',
      'addr add 10.99.0.7/24 dev net0 brd + label net0:web',
      'addr add 10.5.0.1 peer 10.5.0.2/32 dev br0 scope link',
      'addr add fd99:0:0:1::/64 dev gw',
      'addr add ::ffff:10.1.2.3/128 dev br0 preferred_lft 0',
      ...Array.from({ length: 600 }, (_, at) => `addr add 10.6.${at >> 8}.${at & 255}/16 dev br0`),
    ]);
    expect(await network.devices()).toMatchObject(readDevices(JSON.parse(ip('-json addr show'))));
    const [one] = await network.someDevices(['enp0s31f6-with-a-long-name', 'nope']);
    expect(one?.addresses).toHaveLength(602);
  });

  test('are changed in order, also after a failure, which has the words of the kernel', async () => {
    const mac = '02:68:00:00:00:01';
    const place = { device: 'gw', address: '10.98.0.1', prefix: 24 };
    const settings = { lifetimeS: 600, preferredS: 0, label: 'gw:a', broadcast: '10.98.0.255' };
    const errors = await network.change([
      { kind: 'add-macvlan', device: 'gw', parent: 'net0', mac },
      { kind: 'link-up', device: 'nope' },
      { kind: 'link-up', device: 'gw' },
      { kind: 'add-address', ...place, ...settings, metric: 7 },
      { kind: 'add-address', ...place },
      { kind: 'set-address', ...place, address: 'no address' },
    ]);
    expect(Object.fromEntries(errors)).toEqual({
      1: 'Cannot find device "nope"',
      4: expect.stringMatching(/already assigned|File exists/),
      5: 'no address is not an IP address',
    });
    expect(ip('-d link show gw')).toMatch(
      /gw@net0: <.*UP[\s\S]*02:68:00:00:00:01[\s\S]*mode private/,
    );
    expect(ip('-o -4 addr show gw')).toMatch(
      /10.98.0.1\/24 metric 7 brd 10.98.0.255 .* gw:a.* valid_lft (600|59\d)sec preferred_lft 0sec/,
    );
  });

  test('a thousand failures all reach their own positions', async () => {
    const changes = Array.from({ length: 2000 }, (_, at) => ({
      kind: at % 2 === 0 ? 'delete-address' : 'set-address',
      device: 'net0',
      address: `10.6.${at >> 8}.${at & 255}`,
      prefix: 32,
    }));
    const errors = await network.change(changes);
    expect([...errors.keys()]).toEqual(Array.from({ length: 1000 }, (_, at) => 2 * at));
  });
});

describe('routes', () => {
  const listed = (): string => ip('-o route show table all');
  const usual = [
    'default via 10.99.0.9 dev net0 proto dhcp src 10.99.0.1 metric 100',
    '10.1.0.0/16 dev net0 scope link src 10.99.0.1 table 1000 proto 150',
    '10.2.0.1 via 10.50.0.1 dev net0 onlink mtu lock 1400 advmss 1300 initcwnd 10',
    '10.3.0.0/16 nexthop via 10.99.0.8 dev net0 weight 2 nexthop via 10.99.0.9 dev net0 weight 1',
    '10.4.0.0/16 via inet6 fd99::9 dev net0',
    '10.8.0.0/16 nhid 5',
    'blackhole 10.9.0.0/16 proto static src 10.99.0.1',
    'local 10.10.0.1 dev lo table local proto 77 metric 77',
    'fd01::/64 via fd99::9 dev net0 src fd99::1 metric 5 pref high',
    'fd02::/64 nexthop via fd99::8 dev net0 nexthop via fd99::9 dev net0',
    'default via fd99::9 dev net0 table 7',
  ];
  /** Only the kernel reads their words, so these differ from those of ip. */
  const rare = [
    '10.11.0.0/16 via 10.99.0.9 dev net0 rtt 20ms rto_min 5ms congctl reno',
    '10.12.0.0/16 tos 0x10 via 10.99.0.9 dev net0',
    '10.13.0.0/16 encap ip id 7 dst 10.99.0.9 dev net0',
  ];
  const add = (routes: readonly string[]): void => {
    ip('nexthop add id 5 via 10.99.0.9 dev net0');
    for (const route of routes) ip(`route add ${route}`);
  };

  test('are read in the words of ip, without those of routing daemons and block lists', async () => {
    add([
      ...usual,
      'prohibit 10.21.0.0/16',
      'unreachable fd04::/64',
      '10.20.0.0/16 via 10.99.0.9 proto bird',
      'fd03::/64 dev net0 expires 600',
    ]);
    const lines = listed().split('\n');
    const wanted = lines.filter(
      (it) => !/table local proto kernel|bird|expires|prohibit|unreachable/.test(it),
    );
    expect(await network.routes()).toEqual(wanted.flatMap((it) => readRoute(it) ?? []));
  });

  test('can be deleted and put back exactly', async () => {
    const empty = await network.routes();
    add([...usual, ...rare]);
    const before = listed();
    const known = empty.map((it) => JSON.stringify(it));
    const added = (await network.routes()).filter((it) => !known.includes(JSON.stringify(it)));
    const each = (verb) => network.change(added.map((route) => ({ kind: 'route', verb, route })));
    expect(await each('del')).toEqual(new Map());
    expect(await network.routes()).toEqual(empty);
    expect(await each('add')).toEqual(new Map());
    expect(listed()).toBe(before);
  });

  test('show the way to an address', async () => {
    ip('route add 10.1.0.0/16 via 10.99.0.9');
    const ways = ['10.99.0.2', 'fd99::2', '10.1.0.1', '10.2.0.1'].map((it) => network.wayTo(it));
    const [direct, routed] = [true, false].map((isDirect) => ({ device: 'net0', isDirect }));
    expect(await Promise.all(ways)).toEqual([direct, direct, routed, undefined]);
  });
});

describe('reports', () => {
  function follow() {
    const reports = [];
    const source = new NetworkReports((it) => reports.push(it), networks.path(networks.left));
    onTestFinished(() => source.close());
    return reports;
  }

  test('say that some were lost, after the older ones, and then continue', async () => {
    const reports = follow();
    batch(
      Array.from({ length: 9000 }, (_, at) => `route add 10.6.${at >> 8}.${at & 255} dev net0`),
    );
    await expect.poll(() => reports.at(-1)).toEqual({ kind: 'lost' });
    expect(reports.length).toBeLessThan(9000);
    ip('addr add 10.99.0.7/24 dev net0');
    await expect.poll(() => reports.at(-1)?.address?.address).toBe('10.99.0.7');
  });

  test('are not lost in the flood of a routing daemon', async () => {
    const reports = follow();
    const route = (at: number): string =>
      `route add 10.6.${at >> 8}.${at & 255} dev net0 proto bird`;
    batch([
      ...Array.from({ length: 9000 }, (_, at) => route(at)),
      'route add 10.7.0.0/16 dev net0',
    ]);
    await expect.poll(() => reports.map((it) => it.route?.destination)).toEqual(['10.7.0.0/16']);
  });
});

test('another holder of an address answers a question, and this host does not', async () => {
  const held = ['10.99.0.50', '10.99.0.51', 'fd99::50', 'fd99::51'].map((address) => ({
    instance: instanceId('vip'),
    address,
    device: 'net0',
    prefix: address.includes(':') ? 64 : 24,
  }));
  const set = (name: string, { address, prefix }): string =>
    networks.ip(name, 'addr', 'add', `${address}/${prefix}`, 'dev', 'net0');
  for (const it of held) set(networks.left, it);
  for (const it of [held[0], held[2]]) set(networks.right, it);
  await until(() => !networks.ip(networks.right, 'addr').includes('tentative'));
  const [, mac] = /link\/ether (\S+)/.exec(networks.ip(networks.right, 'link', 'show', 'net0'));
  const holders = await otherHolders(network, held);
  expect(Object.fromEntries(holders)).toEqual({ '10.99.0.50': mac, 'fd99::50': mac });
});

test('a change keeps its process alive until it is done', async () => {
  const source = JSON.stringify(new URL('../../../src/runtime/kernel/network.ts', import.meta.url));
  const script = `import { Network } from ${source};
    const place = { device: 'net0', address: '10.99.0.60', prefix: 24 };
    new Network().post([{ kind: 'set-address', ...place }]);`;
  const [file, ...words] = networks.in(networks.left);
  await once(
    spawn(file, [...words, process.execPath, '--input-type=module', '-e', script]),
    'exit',
  );
  expect(ip('addr show net0')).toContain('10.99.0.60/24');
});
