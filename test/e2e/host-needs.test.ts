/** Each declared need is broken behind the back of a running cluster. Firewalls and udev: test/machines/habits-*.test.ts. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { prepareAsRoot, routerPackages } from '../../build/prepare.ts';
import { problemsOf } from '../../src/api/problems.ts';
import { macSettings } from '../../src/model/readiness/kernel-settings.ts';
import { runOrThrow } from '../lab/command.ts';
import { downloadPackage } from '../lab/debian-package.ts';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { holdfast, TestCluster } from './cluster.ts';

const head = 'cluster: lab\noptions: { detect: { min: 3s }, reach: 10.77.0.254 }';
const config = `${head}
bgp:
  router: { at: 10.77.0.254, as: 65000, local-as: 65010 }
resources:
  lan: { agent: address, with: { ip: "10.77.0.100/24,fe80::100/64", device: net0, mac: virtual, mac-device: gw.1 } }
  app: { agent: process, with: { command: /var/lib/app 9999 } }
groups:
  gateway: { members: [lan], overlap: allowed, keep-connections: true, return-after: 1s }
rules:
  - prefer: { resource: gateway, node: beta }
  - prefer: { resource: app, node: alpha }
`;
/** The manual promises this time. */
const promised = { timeout: 30_000, interval: 500 };
const udevFile = '/run/sysctl.d/zz-holdfast-devices.conf';

let cluster: TestCluster;
let alpha: Host;
let beta: Host;

const sh = async (host: Host, script: string) =>
  (await host.execOrThrow(['sh', '-ec', script])).trim();
const answersArp = async () =>
  (await cluster.lab.execOutside(['arping', '-f', '-w', '2', '-I', 'net0', '10.77.0.100']))
    .exitCode === 0;
const untilOn = (host: Host) =>
  expect.poll(() => sh(host, 'ip -o address show to 10.77.0.100')).toContain('gw.1');

async function named(): Promise<readonly string[]> {
  const status = await cluster.status(alpha);
  return (status ? problemsOf(status) : [])
    .filter(({ code }) => code === 'need-unmet' || code === 'node-not-ready')
    .map(({ text }) => text);
}

beforeAll(async () => {
  await prepareAsRoot({ packages: routerPackages });
  const prepare = async (host: Host) => {
    await sh(
      host,
      'cp /bin/sleep /var/lib/app; sysctl net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1',
    );
  };
  cluster = await TestCluster.up({ name: 'host-needs', hosts: 2, config, prepare });
  [alpha, beta] = [cluster.host('alpha'), cluster.host('beta')];
});
afterAll(() => cluster?.down());

test('the settings of a virtual MAC are repaired', async () => {
  await untilOn(beta);
  const settings = macSettings('gw.1', 'net0', true);
  const read = () => sh(beta, `cd /proc/sys; cat ${settings.map(({ path }) => path).join(' ')}`);
  const before = await read();
  const wrong = settings.map(({ path, value }) => `echo ${value === '1' ? 0 : 1} > ${path}`);
  await sh(beta, `cd /proc/sys; ${wrong.join('; ')}`);
  await expect.poll(read, promised).toBe(before);
  await expect.poll(answersArp, promised).toBe(true);
  expect(await named()).toEqual([]);
  expect(await alpha.readFile(udevFile)).toContain('-net.ipv4.conf.gw/1.rp_filter = 2\n');
  await holdfast(alpha, ['resource', 'cleanup']);
  await untilOn(beta);
});

test('a setting that cannot be repaired is named', async () => {
  const file = '/proc/sys/net/ipv4/conf/net0/arp_announce';
  await sh(beta, `exec 3>${file}; mount --bind -o ro ${file} ${file}; echo 0 >&3`);
  await expect
    .poll(named, promised)
    .toEqual([expect.stringContaining('arp_announce is 0 and cannot be changed')]);
  await sh(beta, `umount ${file}`);
  await expect.poll(named, promised).toEqual([]);
});

test('a setting of the host is named and not changed, and the address stays', async () => {
  await sh(beta, 'sysctl net.ipv4.conf.all.arp_filter=1');
  await expect
    .poll(named, promised)
    .toEqual([
      'lan on beta: net.ipv4.conf.all.arp_filter is 1, so a virtual MAC does not answer ARP',
    ]);
  expect(await answersArp()).toBe(false);
  await follow(alpha, {
    code: 'need-unmet',
    proposes: 'on beta: sysctl -w net.ipv4.conf.all.arp_filter=0 >> /etc/sysctl.d/zz-holdfast.conf',
    on: [beta],
  });
  expect(await answersArp()).toBe(true);
});

test('a gateway does not return to a node that has lost its forwarding at a boot', async () => {
  await beta.powerOff();
  await untilOn(alpha);
  const after = await cluster.lastEvent(alpha);
  await beta.powerOn();
  await expect.poll(named).toHaveLength(2);
  await cluster.untilCalm();
  // If its first ping was late, `why` names `reach` for ten seconds.
  await expect
    .poll(() => holdfast(alpha, ['why', 'gateway']), promised)
    .toContain('the gateway does not forward');
  await expect(holdfast(alpha, ['node', 'standby', 'alpha', '--safe'])).rejects.toThrow(
    /does not forward/,
  );
  const events = await cluster.events(alpha, after);
  expect(JSON.stringify(events)).not.toContain('"action":"stop"');
  for (const name of ['net.ipv4.ip_forward', 'net.ipv6.conf.all.forwarding']) {
    await follow(alpha, {
      code: 'need-unmet',
      proposes: `on beta: sysctl -w ${name}=1 >> /etc/sysctl.d/zz-holdfast.conf`,
      on: [beta],
    });
  }
  await untilOn(beta);
});

test('programs that are removed are named, also where their resource runs', async () => {
  for (const host of [alpha, beta]) await sh(host, 'rm /var/lib/app');
  await sh(alpha, 'sysctl net.ipv4.conf.net0.forwarding=0; mount --bind /dev/null /usr/bin/ping');
  await expect
    .poll(async () => (await named()).toSorted(), promised)
    .toEqual([
      'app cannot start on beta: the program /var/lib/app does not exist',
      'app on alpha: the program /var/lib/app does not exist, so a restart would fail',
      'lan on alpha: net.ipv4.conf.net0.forwarding is 0, so the gateway does not forward',
      expect.stringMatching(/^lan on alpha: .*ping.*, so reach is not checked$/),
    ]);
  for (const host of [alpha, beta]) await sh(host, 'cp /bin/sleep /var/lib/app');
  await sh(alpha, 'sysctl net.ipv4.conf.net0.forwarding=1; umount /usr/bin/ping');
  await expect.poll(named, promised).toEqual([]);
});

test('BIRD 1 in the place of BIRD 2 is named', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-bird-'));
  try {
    await runOrThrow([
      'dpkg-deb',
      '-x',
      await downloadPackage('bookworm', 'bird', directory),
      directory,
    ]);
    await alpha.copyIn(join(directory, 'usr/sbin/bird'), '/var/lib/bird-1');
  } finally {
    rmSync(directory, { recursive: true });
  }
  await sh(alpha, 'chmod +x /var/lib/bird-1; mount --bind /var/lib/bird-1 /usr/sbin/bird');
  await expect
    .poll(named, promised)
    .toEqual([expect.stringContaining('on alpha: bird has version 1.6')]);
  await sh(alpha, 'umount /usr/sbin/bird');
  await expect.poll(named, promised).toEqual([]);
});

test('doctor names source ports that BFD must not use', async () => {
  await follow(alpha, {
    doctor: /BFD may get a source port/,
    proposes: `on alpha and beta: sysctl -w net.ipv4.ip_local_port_range='49152 65535' >> /etc/sysctl.d/zz-holdfast.conf`,
    on: [alpha, beta],
  });
  await sh(beta, 'sysctl -p /etc/sysctl.d/zz-holdfast.conf');
});

test('a disarmed node names a setting, and does not change it', async () => {
  const read = () => sh(beta, 'sysctl -n net.ipv4.conf.net0.arp_announce');
  await holdfast(alpha, ['maintenance', 'on', '--disarm', '--for', '10min', '--yes']);
  await sh(beta, 'sysctl net.ipv4.conf.net0.arp_announce=0');
  await expect.poll(named, promised).toHaveLength(1);
  expect(await read()).toBe('0');
  await holdfast(alpha, ['maintenance', 'off']);
  await expect.poll(read, promised).toBe('2');
});

test('nothing is left when the resources are removed', async () => {
  await cluster.configure(head);
  await expect.poll(named, promised).toEqual([]);
  for (const host of [alpha, beta])
    await expect.poll(() => sh(host, 'ls /run/sysctl.d'), promised).toBe('');
});
