import { expect, test } from 'vitest';
import { newerSettings } from '../../../src/model/config-file/newer-settings.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { configSections } from '../../../src/model/config-file/write-config.ts';
import { virtualMacOf } from '../../../src/model/network/virtual-mac.ts';

const vrrp = 'mac: "00:00:5e:00:01:33"';

function file(a: string, b = '', more = ''): string {
  return `cluster: edge\nresources:
  a: { agent: address, with: { ip: 192.0.2.1/24, ${a} } }
  b: { agent: address, with: { ip: "2001:db8::1/64", ${b} } }\n${more}`;
}

function problems(text: string): readonly string[] {
  const read = readConfig(text);
  return read.kind === 'valid' ? [] : read.problems.map((it) => `${it.path}: ${it.message}`);
}

test('a derived MAC address and the name of its device never change: clients and firewall rules have them', () => {
  const of = (ip: string): unknown => virtualMacOf({ ip, mac: 'virtual' });
  expect([of('192.0.2.1/24'), of('2001:db8::1/64')]).toMatchInlineSnapshot(`
    [
      {
        "device": "vmacab473c63",
        "mac": "02:68:c0:00:02:01",
      },
      {
        "device": "vmac2d651bd2",
        "mac": "02:66:1e:f5:c3:71",
      },
    ]
  `);
  expect(of('2001:DB8:0::1')).toEqual(of('2001:db8::1/64'));
});

test.each([
  [file('mac: "00:00:5e:00:01"'), "resources.a.with.mac: '00:00:5e:00:01' is not a MAC address"],
  [
    file('mac: "01:00:5e:00:01:33"'),
    "resources.a.with.mac: '01:00:5e:00:01:33' is a multicast address",
  ],
  [file('mac-device: gw'), 'resources.a.with.mac-device: needs `mac`'],
  [
    file('mac: virtual, device: eth0, mac-device: eth0'),
    'resources.a.with.mac-device: must be the name of a new device',
  ],
  [file('label: "eth0:a b"'), "resources.a.with.label: 'eth0:a b' is not a label"],
  [file('', 'label: gw'), 'resources.b.with.label: Linux has no labels for IPv6 addresses'],
  [file(vrrp, vrrp), 'resources.b.with.mac: is also that of a, which may run on another node'],
  [
    file('mac: virtual, mac-device: gw', 'mac: virtual, mac-device: gw'),
    'resources.b.with.mac-device: is also the device of a, which has another MAC address',
  ],
  [
    file('mac: virtual', '', 'clones: { all: { of: a } }'),
    'resources.a.with.mac: a MAC address cannot be on several nodes',
  ],
  [
    file('', '', '  web: { agent: "systemd:nginx", keep-connections: true }'),
    'resources.web.keep-connections: needs a floating address that is in no clone',
  ],
])('a mistake gets one message (%#)', (text, message) => {
  expect(problems(text)).toEqual([message]);
});

test('one MAC address may be in one group, and in different networks', () => {
  expect(problems(file(vrrp, vrrp, 'groups: { g: { members: [a, b] } }'))).toEqual([]);
  expect(problems(file(`${vrrp}, device: eth0`, `${vrrp}, device: eth1`))).toEqual([]);
});

const kept = file(
  'mac: virtual, label: gw',
  '',
  'groups: { g: { members: [a, b], keep-connections: true, return-after: 5s } }',
);

test('conntrackd is a clone that is not written into the file', () => {
  const read = readConfig(`${kept}\nconntrackd: { nodes: [alpha, bravo] }`);
  if (read.kind === 'invalid') return expect.fail(read.problems[0]?.message);
  expect(read.config.resources.map(({ id }) => id)).toEqual(['g', 'conntrack']);
  const written = configSections(read.config);
  expect(Object.keys(written)).toEqual(['resources', 'groups', 'conntrackd']);
  expect(readConfig(JSON.stringify({ cluster: 'edge', ...written }))).toEqual(read);
});

test('a cluster with older nodes refuses each setting', () => {
  expect(newerSettings(kept, { level: 15 }).map(({ path }) => path.at(-1))).toEqual([
    'keep-connections',
    'return-after',
    'mac',
    'label',
  ]);
});
