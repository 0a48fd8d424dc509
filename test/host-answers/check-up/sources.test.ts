import { expect, test } from 'vitest';
import { floatingSources } from '../../../src/host-answers/check-up/check-up.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { readDevices } from '../../runtime/ip-json.ts';

const config = configOf(`cluster: demo
resources: { ip: { agent: "ocf:heartbeat:IPaddr2", with: { ip: 10.0.0.100 } } }
`);

/** As `ip -json address show` prints a device. */
function sources(...addresses: readonly object[]): unknown {
  const found = addresses.map((item) => ({ prefixlen: 24, ...item }));
  return floatingSources(readDevices([{ ifname: 'eth0', addr_info: found }]), config);
}

test('a floating address before the own one of a network is its source, behind it not', () => {
  const floating = { local: '10.0.0.100' };
  const own = { local: '10.0.0.1' };
  expect(sources(floating, { ...own, secondary: true })).toEqual([
    { device: 'eth0', address: '10.0.0.100', resource: 'ip', own: '10.0.0.1' },
  ]);
  expect(sources(own, { ...floating, secondary: true })).toEqual([]);
  expect(sources({ ...floating, prefixlen: 32 }, own)).toEqual([]);
});
