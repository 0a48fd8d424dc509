import { expect, test } from 'vitest';
import { featureConfig as notify } from '../../../src/features/notify/config.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { addressProblems } from '../../../src/model/config-file/checks/check-addresses.ts';
import { newerSettings } from '../../../src/model/config-file/newer-settings.ts';
import { problemsAt } from '../../../src/model/config-file/problem-at.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { nodeId } from '../../../src/model/ids.ts';

const members = [{ node: nodeId('beta'), addresses: [{ host: '10.77.0.2' }, { host: 'fd77::2' }] }];

/** Must be valid: what an earlier version has stored is read in any case. */
function read(text: string): ClusterConfig {
  const found = readConfig(text);
  if (found.kind === 'invalid') throw new Error(found.problems[0]?.message);
  return found.config;
}

function problems(resources: string, before?: string): readonly string[] {
  const text = `cluster: shop\nresources:\n${resources}`;
  const former = before === undefined ? undefined : read(`cluster: shop\nresources:\n${before}`);
  const found = addressProblems(read(text), members, former);
  return problemsAt(text, found).map(({ line, message }) => `${line}: ${message}`);
}

const twice = `  web-ip: { agent: address, with: { ip: 10.77.0.100/24 } }
  mail-ip: { agent: address, with: { ip: 10.77.0.100 } }
`;

test('the address of a node is refused, in each spelling, with its line', () => {
  expect(problems('  ip: { agent: address, with: { ip: 10.77.0.2/24 } }')).toEqual([
    '3: 10.77.0.2 is the address of the node beta',
  ]);
  const others = `  one: { agent: address, with: { ip: "10.77.0.1-10.77.0.9/24" } }
  two: { agent: address, with: { ip: "10.77.0.50, FD77:0::0:2/64" } }
  three: { agent: "ocf:heartbeat:IPaddr2", with: { ip: 10.77.0.2 } }`;
  expect(problems(others)).toHaveLength(3);
});

test('so is one that the file itself gives to a node', () => {
  const text = `cluster: shop
nodes: { gamma: { links: { net0: 10.77.0.3 } } }
resources: { ip: { agent: address, with: { ip: 10.77.0.3/24 } } }`;
  expect(addressProblems(read(text), [])).toMatchObject([
    { message: '10.77.0.3 is the address of the node gamma' },
  ]);
});

test('an address in two resources is refused on both lines', () => {
  expect(problems(twice)).toEqual([
    '3: 10.77.0.100 is also the address of the resource mail-ip',
    '4: 10.77.0.100 is also the address of the resource web-ip',
  ]);
});

test('what is configured already is no obstacle to other changes', () => {
  expect(problems(`${twice}  web: { agent: "systemd:nginx" }`, twice)).toEqual([]);
  const third = '  third: { agent: address, with: { ip: 10.77.0.100 } }';
  expect(problems(`${twice}${third}`, twice)).toEqual([
    '5: 10.77.0.100 is also the address of the resource web-ip',
  ]);
});

test('servers behind a load balancer may have its address on their loopback device', () => {
  const servers = '  at-servers: { agent: address, with: { ip: 10.77.0.100/32, device: lo } }';
  const balancer = '  balancer: { agent: address, with: { ip: 10.77.0.100/24 } }\n';
  expect(problems(`${balancer}${servers}`)).toEqual([]);
});

const routers = `  one: { agent: address, with: { ip: "fe80::1/64", device: eth0 } }
  two: { agent: address, with: { ip: "FE80:0::1/64", device: eth1 } }
`;

test('a link-local address may be on two devices, from feature level 22 on', () => {
  expect(problems(routers)).toEqual([]);
  const text = `cluster: shop\nresources:\n${routers}`;
  expect(newerSettings(text, { level: 21 }).map(({ path }) => path[1])).toEqual(['one', 'two']);
  expect(newerSettings(text, { level: 22 })).toEqual([]);
  expect(newerSettings(text.replace('::1', '::2'), { level: 21 })).toEqual([]);
});

test.each([
  ['on one device', 'eth1', 'eth0'],
  ['on a device and its label', 'eth1', '"eth0:1"'],
  ['without a device', ', device: eth1', ''],
  ['on one macvlan', /device/g, 'mac: virtual, mac-device: gw, device'],
  [
    'on one device of one node',
    'eth1 }',
    'eth1 }, variants: [{ when: node = beta, with: { device: eth0 } }]',
  ],
  ['with another agent', 'address', '"ocf:heartbeat:IPaddr2"'],
  ['that is global', /fe80/gi, 'fd00'],
])('a repeated IPv6 address %s is refused', (_, from, to) => {
  expect(problems(routers.replace(from, to))).toHaveLength(2);
});

test('notify scripts of a repeated address get a warning unless they name the device', () => {
  const hazards = (more: string) =>
    notify.hazards?.(
      read(
        `cluster: shop\nresources:\n${routers}  role: { agent: notify, with: { follows: "fe80::1", ${more} } }`,
      ),
    );
  expect(hazards('')).toMatchObject([{ hint: 'name one with `follows-device`' }]);
  expect(hazards('follows-device: eth0')).toEqual([]);
});
