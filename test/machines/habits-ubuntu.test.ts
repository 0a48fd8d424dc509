import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { follow } from '../remedies/follow.ts';
import { Gateway, gatewayPackages, lineOf, promised, sh, soon } from './habits.ts';
import { deb, describeAdoption, describeWebServer } from './readme-steps.ts';

const system = { habits: 'ubuntu', release: 'bookworm', packages: gatewayPackages } as const;
const opened = lineOf('start/install.md', 'ufw allow 7400');

describe('a gateway with ufw', () => {
  let gateway: Gateway;

  beforeAll(async () => {
    const prepared = `ufw allow 7400; ufw allow 3780/udp
ufw allow in on net0 to any port 80; ufw route allow in on net0 out on net1
sysctl -w net.ipv4.ip_forward=1 > /etc/sysctl.d/60-gateway.conf`;
    gateway = await Gateway.up({ ...system, prepared }, deb);
    await gateway.create('ufw disable');
  });
  afterAll(() => gateway?.reader.lab.down());

  test('status names rules that are only for the parent of a virtual MAC', async () => {
    await expect
      .poll(() => gateway.warnings(), promised)
      .toEqual([expect.stringContaining('ufw has rules for net0')]);
    expect(await gateway.answering()).toEqual([]);
    await follow(gateway.alpha, {
      code: 'need-unmet',
      proposes: `on alpha and bravo: ufw show added | sed -nE 's/ in on net0( |$)/ in on gw-lan /p' | sh`,
      on: gateway.reader.servers,
    });
    await gateway.moveTo(gateway.bravo);
    await gateway.moveTo(gateway.alpha);
  });

  test('status names a closed port, and a route rule that has gone', async () => {
    const { alpha, bravo } = gateway;
    await sh(bravo, 'ufw delete allow 3780/udp');
    await follow(alpha, {
      code: 'need-unmet',
      proposes: 'on bravo: ufw allow 3780/udp',
      on: [bravo],
    });
    await sh(bravo, 'ufw route delete allow in on gw-lan out on net1');
    await follow(alpha, {
      code: 'need-unmet',
      proposes: `on bravo: ufw show added | sed -nE 's/ in on net0( |$)/ in on gw-lan /p' | sh`,
      on: [bravo],
    });
  });

  test.each(['ufw reload', 'netplan apply'])('it answers after: %s', async (line) => {
    await sh(gateway.alpha, line);
    await gateway.untilAnswering();
    await expect.poll(() => gateway.warnings(), soon).toEqual([]);
  });

  test('it stays when needrestart restarts holdfast for a new library', async () => {
    await gateway.moveTo(gateway.alpha);
    const update =
      'for lib in /usr/lib/*/libc.so.6; do cp -p $lib $lib.new; mv $lib.new $lib; done';
    expect(await sh(gateway.alpha, `${update}; needrestart -l 2>&1`)).toMatch(
      /systemctl restart .*holdfast/,
    );
    await gateway.untilAnswering();
    expect(await gateway.reader.owners()).toEqual(['alpha']);
    await expect.poll(() => gateway.warnings(), soon).toEqual([]);
  });

  test('it survives a power-off', () => gateway.expectToSurvivePowerOff());
});

describeWebServer({ ...system, prepared: opened });
describeAdoption({ ...system, prepared: `ufw allow to 224.0.0.18\n${opened}` });
