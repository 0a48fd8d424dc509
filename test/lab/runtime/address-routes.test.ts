import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { RouteFiles } from '../../../src/runtime/routes/route-files.ts';
import { FloatingHost } from './floating-host.ts';
import { TwoNetworks } from './network.ts';

const v4 = '10.99.0.50';
const v6 = 'fd99::50';
const both = `${v4}/24 ${v6}/64`;
/** Routes of the host. SOURCE stands for the place of `src`. */
const ownRoutes: readonly string[] = [
  'default via 10.99.0.2 dev net0 SOURCE onlink',
  '192.0.2.0/24 via 10.99.0.2 proto static metric 7 SOURCE mtu 1300',
  '198.51.100.0/25 SOURCE nexthop via 10.99.0.2 nexthop via 10.99.0.3 weight 2',
  '198.51.100.128/25 nhid 4 SOURCE',
  'default via 10.99.0.2 table 100 SOURCE',
  'default via fd99::2 SOURCE',
  '2001:db8::/64 via fd99::2 table 100 SOURCE',
];

let networks: TwoNetworks;
let host: FloatingHost;
let directory: string;
let before: string;

const ip = (line: string): string => networks.ip(networks.left, ...line.trim().split(/ +/));
const routes = (): string =>
  ip('-o route show table all').replaceAll(/.*(?:table local|fe80::|proto 77).*\n/g, '');
const spares = (): string => ip('route show table all proto 77');
const untilKnown = (count: number): Promise<void> =>
  expect.poll(() => new RouteFiles(directory).load()).toHaveLength(count);

async function perform(...operation: Parameters<FloatingHost['perform']>): Promise<void> {
  expect(await host.perform(...operation)).toMatchObject({ exitCode: 0 });
}

function changeSources(): string {
  ip(`route replace 10.99.0.0/24 dev net0 proto kernel src ${v4}`);
  for (const it of ownRoutes)
    ip(`route replace ${it.replace('SOURCE', `src ${it.includes(':') ? v6 : v4}`)}`);
  return routes();
}

/** The agent shows that it has listed the routes by deleting a spare route that nothing needs. */
async function start(addresses: string = both): Promise<void> {
  ip('route add 203.0.113.255 dev lo table default proto 77');
  await perform('start', addresses, { device: 'net0' });
  await expect.poll(spares).not.toContain('203.0.113.255');
}

beforeEach(() => {
  networks = new TwoNetworks();
  directory = mkdtempSync(join(tmpdir(), 'holdfast-routes-'));
  ip('nexthop add id 4 via 10.99.0.2 dev net0');
  for (const it of ownRoutes) ip(`route add ${it.replace('SOURCE', '')}`);
  before = routes();
  host = new FloatingHost(networks, directory);
});
afterEach(() => {
  host.close();
  networks.remove();
  rmSync(directory, { recursive: true });
});

describe('routes of the host that were given a floating address as their source', () => {
  let changed: string;

  beforeEach(async () => {
    ip('route replace default via 10.99.0.2 table 100 src 10.99.0.1');
    ip('route replace default via fd99::2 src fd99::1');
    before = routes();
    await start();
    changed = changeSources();
    await untilKnown(ownRoutes.length + 1);
    await expect.poll(() => spares().match(/table default/g)).toHaveLength(5);
  });

  test.each(['with', 'without'])(
    'survive a pause %s an agent, and get that source back',
    async (how) => {
      if (how === 'without') host.endAgent();
      const resume = await host.pause();
      await expect.poll(routes).toBe(before);
      await resume();
      expect(routes()).toBe(changed);
    },
  );

  test('are right after many short pauses', async () => {
    for (let count = 0; count < 30; count++) await (await host.pause())();
    await expect.poll(routes).toBe(changed);
    await perform('stop', both);
    expect(routes()).toBe(before);
  });

  test('are as before after a stop, and stay so at the next start', async () => {
    await perform('stop', both);
    expect([routes(), spares()]).toEqual([before, '']);
    await perform('start', both);
    expect(routes()).toBe(before);
  });

  test('lose that source in a handover, during which the host still accepts the address', async () => {
    ip(`route append local ${v4} dev lo table local proto 77`);
    await perform('stop', both);
    expect(routes()).toBe(before);
  });

  test('return with an address that another program has deleted', async () => {
    ip(`addr del ${v4}/24 dev net0`);
    ip(`addr del ${v6}/64 dev net0`);
    await expect.poll(routes).toBe(changed);
  });

  test('still work when the address expires without holdfast, whose next start repairs them', async () => {
    host.close();
    await expect.poll(() => ip('addr show dynamic')).toBe('');
    expect(ip('route get 10.99.0.2')).toContain('src 10.99.0.1 ');
    expect(ip('route get 203.0.113.1')).toMatch(/via 10.99.0.2 .*src 10.99.0.1 /);
    host = new FloatingHost(networks, directory);
    await expect.poll(() => [routes(), spares()]).toEqual([before, '']);
  });

  test('do not return after somebody has deleted or replaced them', async () => {
    ip('route del 192.0.2.0/24');
    ip('route replace default via 10.99.0.3');
    await perform('stop', both);
    expect(ip('route show match 192.0.2.1').trim()).toBe('default via 10.99.0.3 dev net0');
  });

  test('are left alone when the address is released', async () => {
    await perform('release', both);
    expect([routes(), spares()]).toEqual([changed, '']);
  });
});

test('routes that were changed just before the address went are repaired too', async () => {
  await start();
  changeSources();
  await host.pause();
  await expect.poll(routes).toBe(before);
});

test('a route that a script deletes and adds again is still that of the host', async () => {
  await start();
  ip('route del default');
  ip(`route add default via 10.99.0.2 dev net0 src ${v4} onlink`);
  await untilKnown(1);
  await perform('stop', both);
  expect(routes()).toBe(before);
});

test('added routes outlast a pause and end with the stop, so that they can be added again', async () => {
  await start();
  for (let round = 0; round < 2; round++) {
    await perform('start', both);
    ip(`route add 203.0.113.0/24 via 10.99.0.3 src ${v4}`);
    ip(`route add 2001:db8:1::/64 via fd99::3 src ${v6}`);
    ip(`route prepend default via 10.99.0.2 dev net0 src ${v4} onlink`);
    const added = routes();
    await untilKnown(3);
    const resume = await host.pause();
    await expect.poll(() => ip('route get 203.0.113.1')).toContain('via 10.99.0.3');
    await resume();
    expect(routes()).toBe(added);
    await perform('stop', both);
    expect(routes()).toBe(before);
  }
});

test('the routes of a device that has only a floating address outlast a pause', async () => {
  ip('nexthop del id 4');
  ip('addr del 10.99.0.1/24 dev net0');
  ip('route add 203.0.113.0/24 dev net0');
  before = routes();
  await start(`${v4}/24`);
  ip('route add default via 10.99.0.2');
  const added = routes();
  await untilKnown(2);
  await (await host.pause())();
  expect(routes()).toBe(added);
  await perform('stop', `${v4}/24`);
  expect(routes()).toBe(before);
});

test('the routes of adopted addresses stay when the addresses are stopped', async () => {
  ip(`addr add ${v4}/24 dev net0`);
  ip(`addr add ${v6}/64 dev net0 nodad`);
  changeSources();
  await perform('start', both, {}, { seeks: { isDisarmed: false, isReadOnly: false, links: [] } });
  await untilKnown(ownRoutes.length + 1);
  await host.renewed(2);
  await perform('stop', both);
  expect(routes()).toBe(before);
});

test('the route to an IPv6 network of SLAAC keeps its own lifetime', async () => {
  ip('addr add fd98::1/64 dev net0 nodad valid_lft 9000 preferred_lft 9000');
  await start('10.99.0.50/24 fd98::50/64');
  await host.renewed(3);
  await perform('stop', 'fd98::50/64');
  expect(ip('-6 route show fd98::/64')).toMatch(/expires \d{4}sec/);
});
