import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import type { HeldAddress } from '../../../src/runtime/gate/addresses.ts';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { Announcements } from '../../../src/runtime/resources/announcements.ts';
import { TwoNetworks } from './network.ts';
import { until } from './support.ts';

const formerMac = '02:00:00:00:00:99';
const patience = { timeout: 10_000 };
const bothFamilies = ['10.99.0.50', 'fe80::1'];

let networks: TwoNetworks;
let network: Network;
let announcements: Announcements;
let troubles: (string | undefined)[];

const node = (command: string): string => networks.ip(networks.left, ...command.split(' '));
const client = (command: string): string => networks.ip(networks.right, ...command.split(' '));
const macOf = (device: string): string =>
  /link\/ether (\S+)/.exec(node(`link show ${device}`))?.[1] ?? 'no MAC';
const entryOf = (address: string): string => client(`neigh show ${address}`);

function setting(text: string): void {
  networks.run(networks.left, 'sysctl', '-qw', text);
}

function heldOn(device: string, address: string): HeldAddress {
  return { instance: instanceId('vip'), address, prefix: address.includes(':') ? 64 : 24, device };
}

function set(device: string, address: string): HeldAddress {
  const held = heldOn(device, address);
  node(`addr add ${address}/${held.prefix} dev ${device}${held.prefix === 64 ? ' nodad' : ''}`);
  return held;
}

function mislead(address: string, more = ''): void {
  client(`neigh replace ${address} lladdr ${formerMac} dev net0 nud stale${more}`);
}

/** Only the first announcement of an address is sent, so a repeat cannot hide a wrong one. */
async function corrects(held: HeldAddress, more = ''): Promise<void> {
  mislead(held.address, more);
  announcements.announceOnce([held]);
  await expect.poll(() => entryOf(held.address), patience).toContain(macOf(held.device));
}

beforeEach(async () => {
  networks = new TwoNetworks();
  // IPv6 ignores multicast until the kernel has noticed the carrier.
  await until(() => [node, client].every((ip) => ip('addr show net0').includes('fe80::')));
  troubles = [];
  network = new Network(networks.path(networks.left));
  announcements = new Announcements({ network, onChange: (_held, it) => troubles.push(it) });
});
afterEach(async () => {
  announcements.close();
  await network.close();
  networks.remove();
});

describe('an announcement', () => {
  test.each([...bothFamilies, 'fd99::', 'fd99:0:1:2:3:4:5:abcd', 'fd99::10.1.2.3'])(
    'of %s corrects a client',
    async (address) => {
      await corrects(set('net0', address));
    },
  );

  test('of a gateway leaves the default route of a client, until the device stops forwarding', async () => {
    setting('net.ipv6.conf.all.forwarding=1');
    const held = set('net0', 'fe80::1');
    // The kernel deletes only routes that it has from an advertisement of the router.
    const advertise = `socket(my $s, 10, 3, 58) or die; setsockopt($s, 41, 18, 255);
      my $place = sub { pack('S x6 H32 L', 10, shift, $ARGV[0]) };
      bind($s, $place->('fe80' . '0' x 27 . '1')) or die;
      send($s, pack('C x5 n x8', 134, 1800), 0, $place->('ff02' . '0' x 27 . '1')) or die`;
    const index = String(Number.parseInt(node('link show net0'), 10));
    networks.run(networks.left, 'perl', '-e', advertise, index);
    await expect.poll(() => client('-6 route'), patience).toContain('default via fe80::1');
    await corrects(held, ' router');
    expect(entryOf('fe80::1')).toContain('router');
    expect(client('-6 route')).toContain('default via fe80::1');
    setting('net.ipv6.conf.all.forwarding=0');
    await corrects(held, ' router');
    expect(entryOf('fe80::1')).not.toContain('router');
    await expect.poll(() => client('-6 route'), patience).not.toContain('default');
  });

  test.each(bothFamilies)('of %s has the present MAC address of its device', async (address) => {
    const held = set('net0', address);
    await corrects(held);
    node('link set net0 address 02:00:00:00:00:07');
    await corrects(held);
  });

  test.each(bothFamilies)('of %s leaves by a macvlan that was made again', async (address) => {
    for (let round = 0; round < 2; round += 1) {
      node('link add gw link net0 address 02:68:00:00:00:01 up type macvlan mode private');
      await corrects(set('gw', address));
      node('link del gw');
    }
  });

  test.each(bothFamilies)('of %s leaves by a bridge', async (address) => {
    node('link add br0 address 02:00:00:00:00:08 up type bridge');
    node('link set net0 master br0');
    await until(() => node('link show br0').includes('state UP'));
    await corrects(set('br0', address));
  });

  test.each(bothFamilies)('of %s is not sent by a host that has lost it', async (address) => {
    for (const family of ['ipv4', 'ipv6']) setting(`net.${family}.ip_nonlocal_bind=1`);
    mislead(address);
    announcements.announce([heldOn('net0', address)]);
    await expect
      .poll(() => troubles.at(-1), patience)
      .toMatch(/net0: this host does not have the address$/);
    expect(entryOf(address)).toContain(formerMac);
    await corrects(set('net0', address));
    await expect.poll(() => troubles.at(-1), patience).toBeUndefined();
  });

  test('is not needed on a device without neighbours, and fails on a missing one', async () => {
    announcements.announce([set('lo', '10.98.0.1'), heldOn('net9', '10.97.0.1')]);
    await expect
      .poll(() => troubles, patience)
      .toEqual([expect.stringMatching(/^no gratuitous ARP for 10.97.0.1, .*: net9 is missing$/)]);
  });
});
