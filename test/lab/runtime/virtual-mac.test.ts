import { expect, onTestFinished, test } from 'vitest';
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
