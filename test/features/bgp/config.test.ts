import { expect, test } from 'vitest';
import { newerSettings } from '../../../src/model/config-file/newer-settings.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { configSections } from '../../../src/model/config-file/write-config.ts';

const router = 'at: 192.0.2.254, as: 65000, local-as: 65010';

function file(peers: string, parameters = 'ip: 203.0.113.5, via: bgp', more = ''): string {
  return `cluster: shop\nbgp: { ${peers} }\nresources:\n  ip: { agent: address, with: { ${parameters} } }\n${more}`;
}

function problems(text: string): readonly string[] {
  const read = readConfig(text);
  return read.kind === 'valid' ? [] : read.problems.map((it) => `${it.path}: ${it.message}`);
}

test('BIRD is a clone on the nodes that have a peer, and is not written into the file', () => {
  const read = readConfig(file(`a: { ${router}, nodes: [alpha, bravo], bfd: off }`));
  if (read.kind === 'invalid') return expect.fail(read.problems[0]?.message);
  expect(read.config.resources.map(({ id }) => id)).toEqual(['ip', 'bgp']);
  expect(read.config.rules).toMatchObject([
    { kind: 'only', resource: 'bgp', nodes: ['alpha', 'bravo'] },
    { kind: 'order', first: 'ip', firstAction: 'stop', strength: 'optional' },
  ]);
  const written = configSections(read.config);
  expect(Object.keys(written)).toEqual(['resources', 'bgp']);
  expect(readConfig(JSON.stringify({ cluster: 'shop', ...written }))).toEqual(read);
});

test.each([
  [file(''), 'resources.ip.with.via: needs a BGP peer with an IPv4 address'],
  [
    file(`a: { ${router} }`, 'ip: "2001:db8::5", via: bgp'),
    'resources.ip.with.via: needs a BGP peer with an IPv6 address',
  ],
  [
    file(`a: { ${router} }`, 'ip: 203.0.113.5, via: bpg'),
    "resources.ip.with.via: 'bpg' is not known",
  ],
  [
    file(`a: { ${router} }`, 'ip: 203.0.113.5/24, via: bgp'),
    'resources.ip.with.ip: a routed IPv4 address has the prefix length 32',
  ],
  [
    file(`a: { ${router} }`, 'ip: 203.0.113.5, via: bgp, device: eth0'),
    'resources.ip.with.device: an address with `via: bgp` is on lo',
  ],
  [file(`a: { ${router}, password: sesame }`), 'bgp.a.password: must be the name of a secret'],
  [file('a: { at: "r1; x", as: 1, local-as: 2 }'), "bgp.a.at: 'r1; x' is not an IP address"],
  [file(`a: { ${router} }, b: { ${router} }`), 'bgp.b.at: is also the address of the peer a'],
  [
    file(`a: { ${router} }`, undefined, '  bgp: { agent: "systemd:frr" }'),
    'resources.bgp: this name belongs to `bgp:`',
  ],
])('a mistake gets one message (%#)', (text, message) => {
  expect(problems(text)).toEqual([message]);
});

test('the routers of two racks may have the same address', () => {
  expect(problems(file(`a: { ${router}, nodes: [x] }, b: { ${router}, nodes: [y] }`))).toEqual([]);
});

test('a cluster with older nodes refuses the peers and the way', () => {
  const found = newerSettings(file(`a: { ${router} }`), { level: 15 });
  expect(found.map(({ path }) => path.join('.'))).toEqual(['bgp', 'resources.ip.with.via']);
});
