import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { Gateway, gatewayPackages, lineOf, promised, sh, soon } from './habits.ts';
import { deb, describeAdoption, describeWebServer } from './readme-steps.ts';

const system = { habits: 'rhel', release: 'trixie', packages: gatewayPackages } as const;
const opened = lineOf('start/install.md', 'firewall-cmd --permanent');

describe.each([
  { release: 'trixie', firewalld: 2, filter: 'loose' },
  { release: 'bookworm', firewalld: 1, filter: 'no' },
] as const)('a gateway with firewalld $firewalld', ({ release, filter }) => {
  let gateway: Gateway;
  let alpha: Host;
  let bravo: Host;
  const zoneOn = (host: Host) =>
    sh(host, 'firewall-cmd --get-zone-of-interface=gw-lan 2>&1 || true');

  beforeAll(async () => {
    const prepared = `for net in net0 net1; do nmcli connection modify $net connection.zone internal; done
${opened.replace('--permanent', '--permanent --zone=internal --add-port=3780/udp')}`;
    gateway = await Gateway.up({ ...system, release, prepared }, deb);
    ({ alpha, bravo } = gateway);
    await gateway.create('systemctl stop firewalld');
  });
  afterAll(() => gateway?.reader.lab.down());

  test('the virtual MAC gets the zone of its parent, and status names the rest', async () => {
    await expect.poll(() => gateway.answering(), promised).toEqual(['ipv4']);
    await follow(alpha, {
      code: 'need-unmet',
      proposes:
        'on alpha and bravo: sysctl -w net.ipv4.ip_forward=1 >> /etc/sysctl.d/zz-holdfast.conf',
      on: [alpha, bravo],
    });
    await follow(alpha, {
      code: 'need-unmet',
      proposes: `on alpha and bravo: sed -i --follow-symlinks -e '$a IPv6_rpfilter=${filter}' -e '/^IPv6_rpfilter/d' /etc/firewalld/firewalld.conf && firewall-cmd --reload`,
      on: [alpha, bravo],
    });
    await gateway.untilAnswering();
    await expect.poll(() => gateway.warnings(), soon).toEqual([]);
  });

  test('status names a closed port', async () => {
    await sh(bravo, 'firewall-cmd --zone=internal --remove-port=3780/udp');
    await follow(alpha, {
      code: 'need-unmet',
      proposes:
        'on bravo: firewall-cmd --zone=internal --add-port=3780/udp && firewall-cmd --permanent --zone=internal --add-port=3780/udp',
      on: [bravo],
    });
  });

  test('udev makes the filter of other new devices strict, and never that of the virtual MAC', async () => {
    await sh(
      alpha,
      'sysctl net.ipv4.conf.default.rp_filter=0; ip link add other link net0 type macvlan',
    );
    await expect.poll(() => sh(alpha, 'sysctl -n net.ipv4.conf.other.rp_filter'), soon).toBe('1');
    for (const host of [bravo, alpha, bravo, alpha]) await gateway.moveTo(host);
    for (const host of [alpha, bravo])
      expect(await sh(host, 'journalctl --unit=holdfast')).not.toContain('.rp_filter is');
  });

  test.each([
    'firewall-cmd --reload',
    'systemctl restart firewalld',
    'firewall-cmd --remove-interface=gw-lan --zone=internal',
    'systemctl restart systemd-sysctl',
    'systemctl restart NetworkManager',
  ])('it answers after: %s', async (line) => {
    await sh(alpha, line);
    await gateway.untilAnswering();
    expect(await gateway.reader.owners()).toEqual(['alpha']);
  });

  test('disarmed, it keeps its zone and leaves the routes of the host alone', async () => {
    await sh(alpha, 'holdfast maintenance on --disarm --yes; firewall-cmd --reload');
    await gateway.untilAnswering();
    expect(await sh(alpha, `ip route get ${bravo.address()}`)).toContain('dev net0');
    await sh(alpha, 'holdfast maintenance off --wait');
    await gateway.untilAnswering();
  });

  test('it survives a power-off', () => gateway.expectToSurvivePowerOff());

  test('the next agent follows the parent into another zone, but not against the administrator', async () => {
    await sh(
      bravo,
      lineOf('guides/host-needs.md', 'firewall-offline-cmd').replace('internal', 'dmz'),
    );
    await sh(alpha, 'systemctl restart holdfast');
    for (const host of [bravo, alpha])
      await sh(
        host,
        'for net in net0 net1; do nmcli connection modify $net connection.zone trusted; done',
      );
    await expect.poll(() => zoneOn(alpha), promised).toBe('trusted');
    await expect
      .poll(() => sh(bravo, 'firewall-cmd --get-zone-of-interface=gw-wan'), promised)
      .toBe('trusted');
    expect(await zoneOn(bravo)).toBe('dmz');
  });

  test('its removal takes the binding back', async () => {
    await sh(
      alpha,
      'echo cluster: edge > /srv/empty.yaml; holdfast apply -f /srv/empty.yaml --yes --wait',
    );
    await expect.poll(() => zoneOn(alpha), promised).toBe('no zone');
  });

  test('a port that only the default zone has open is not closed without a person', async () => {
    await sh(
      alpha,
      `for net in net0 net1; do nmcli connection modify $net connection.zone internal; done
firewall-cmd --zone=public --add-port=8080/tcp`,
    );
    await gateway.applyAgain();
    await follow(alpha, {
      code: 'need-unmet',
      proposes:
        'on alpha: firewall-offline-cmd --zone=internal --change-interface=gw-lan && firewall-cmd --reload',
      first: async () => expect(await zoneOn(alpha)).toBe('no zone'),
    });
    await gateway.moveTo(alpha);
  });
});

describeWebServer({ ...system, prepared: opened });
describeAdoption({ ...system, prepared: `firewall-cmd --permanent --add-protocol=112\n${opened}` });
