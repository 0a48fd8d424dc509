import { expect, test } from 'vitest';
import { prefixDoubts } from '../../../src/runtime/resources/prefix-doubts.ts';
import { readDevices } from '../ip-json.ts';

const devices = readDevices([
  {
    ifname: 'eth0',
    addr_info: [
      { local: '192.0.2.1', prefixlen: 24 },
      { local: '2001:db8::1', prefixlen: 64 },
    ],
  },
]);

test.each([
  ['192.0.2.100', '192.0.2.0/24', '203.0.113.5'],
  ['2001:db8::100', '2001:db8::/64', '2001:db8:1::5'],
])("%s with via: bgp gets a warning in the node's network", (ip, network, outside) => {
  expect(prefixDoubts({ ip, via: 'bgp' }, 'alpha', devices)).toEqual([
    expect.stringContaining(`${ip} is in the network ${network} of alpha (eth0)`),
  ]);
  expect(prefixDoubts({ ip: outside, via: 'bgp' }, 'alpha', devices)).toEqual([]);
  // The network of a provider leads neighbours to the address too.
  expect(prefixDoubts({ ip, via: 'program' }, 'alpha', devices)).toEqual([]);
});
