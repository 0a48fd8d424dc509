import { expect, test } from 'vitest';
import { declaredOn } from '../../../src/features/needs/model/declared-needs.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { settingCommand, wrongValue } from '../../../src/model/readiness/kernel-settings.ts';

function needsOf(text: string, isIpv6 = false) {
  const read = readConfig(`cluster: lab\n${text}`);
  if (read.kind !== 'valid') return expect.fail(JSON.stringify(read));
  return declaredOn(read.config, {
    node: nodeId('alpha'),
    attributes: {},
    listening: [],
    wallMs: 0,
  })
    .flatMap(({ needs }) => needs)
    .flatMap((it) =>
      typeof it === 'function' ? it({ device: 'eth0.7', parent: 'eth0.7', isIpv6 }) : it,
    );
}

const gateway = (ip: string) =>
  `resources: { lan: { agent: address, keep-connections: true, with: { ip: "${ip}", device: eth0.7 } } }\n`;

test('a plain address with its server needs nothing', () => {
  const text =
    'resources: { ip: { agent: address, with: { ip: 192.0.2.1/24 } }, web: { agent: "systemd:nginx" } }';
  expect(needsOf(text)).toEqual([]);
});

test('a node on which a gateway may not run needs only the port of conntrackd', () => {
  expect(
    needsOf(`${gateway('192.0.2.1/24')}rules: [never: { resource: lan, node: alpha }]`),
  ).toMatchObject([{ kind: 'open-port', protocol: 'udp', port: 3780 }]);
});

test.each([
  { host: '0', device: '0', wrong: ['net.ipv4.ip_forward=1'] },
  { host: '0', device: '1', wrong: [] },
  { host: '1', device: '0', wrong: ['net.ipv4.conf.eth0/7.forwarding=1'] },
  { host: '1', device: '1', wrong: [] },
])('forwarding with $host for the host and $device for the device', ({ host, device, wrong }) => {
  const read = (path: string) => (path.endsWith('ip_forward') ? host : device);
  const commands = needsOf(gateway('192.0.2.1/24')).flatMap((it) =>
    it.kind === 'setting' && wrongValue(it.setting, read) ? settingCommand(it.setting) : [],
  );
  expect(commands.map((line) => line.split(' ')[2])).toEqual(wrong);
});

test.each([
  ['2001:db8::1/64', 1],
  ['192.0.2.1/24,fe80::1/64', 1],
  ['192.0.2.1/24,2001:db8::1/64', 0],
])('a gateway with %s has %i needs for IPv6', (ip, count) => {
  expect(needsOf(gateway(ip), true).filter(({ kind }) => kind === 'setting')).toHaveLength(count);
});

test('containers and farms name the oldest version of their program, and a farm its port', () => {
  const text = `resources: { app: { agent: container, with: { image: docker.io/library/nginx } } }
farms: { shop: { on: [alpha, bravo], listen: ["192.0.2.10/24:80"], to: ["192.0.2.21:80"] } }`;
  const versions = needsOf(text).flatMap((it) =>
    it.kind === 'version' ? `${it.program} ${it.lowest}` : [],
  );
  expect(needsOf(text)).toContainEqual(expect.objectContaining({ protocol: 'tcp', port: 80 }));
  expect(versions.toSorted()).toEqual(['haproxy 2.6', 'podman 4.3']);
});
