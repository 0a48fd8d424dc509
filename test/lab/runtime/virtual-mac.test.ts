import { expect, onTestFinished, test } from 'vitest';
import { releaseCommands, takeCommands } from '../../../src/runtime/gate/address-forms.ts';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { FloatingHost } from './floating-host.ts';
import { TwoNetworks } from './network.ts';

test.each(['10.99.0.50/24', 'fd99::50/64', 'fe80::1/64'])(
  'the device of the virtual MAC of %s is switched on again',
  async (ip) => {
    const networks = new TwoNetworks();
    const host = new FloatingHost(networks);
    onTestFinished(() => {
      host.close();
      networks.remove();
    });
    const more = { device: 'net0', mac: 'virtual', 'mac-device': 'gw' };
    const patience = { timeout: 10_000 };
    expect(await host.perform('start', ip, more)).toMatchObject({ exitCode: 0 });
    networks.ip(networks.left, 'link', 'set', 'gw', 'down');
    await expect
      .poll(() => networks.ip(networks.left, 'link', 'show', 'gw'), patience)
      .toContain('LOWER_UP');
    await expect
      .poll(() => host.perform('monitor', ip, more), patience)
      .toMatchObject({ exitCode: 0 });
    expect(host.gone).toEqual([]);
    expect(await host.perform('stop', ip, more)).toMatchObject({ exitCode: 0 });
  },
);

test('a released address with a virtual MAC does not take the traffic of its host', async () => {
  const networks = new TwoNetworks();
  const network = new Network(networks.path(networks.left));
  onTestFinished(async () => {
    await network.close();
    networks.remove();
  });
  const ip = (line: string) => networks.ip(networks.left, ...line.split(' '));
  const virtualMac = { mac: '02:68:0a:62:00:32', parent: 'net0' };
  const held = [{ address: '10.98.0.50', prefix: 24, device: 'gw', virtualMac }];
  // NetworkManager and DHCP give the route of the host such a metric.
  ip('address add 10.98.0.1/24 dev net0 metric 100');
  ip('link add gw link net0 up type macvlan');
  ip('address add 10.98.0.50/32 dev gw valid_lft 60 preferred_lft 1');
  const { commands, cleanups } = releaseCommands(held, await network.devices());
  expect(await network.change(commands)).toEqual(new Map());
  await network.change(cleanups);
  expect(ip('route get 10.98.0.2')).toContain('dev net0 src 10.98.0.1');
  expect(await network.change(takeCommands(held, await network.devices()))).toEqual(new Map());
  expect(ip('route get 10.98.0.2')).toContain('dev net0 src 10.98.0.1');
});
