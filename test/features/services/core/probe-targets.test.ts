import { expect, test } from 'vitest';
import { mayProbe } from '../../../../src/features/services/core/probe-targets.ts';

const own = [
  { address: '127.0.0.1', prefix: 8 },
  { address: '192.0.2.1', prefix: 25 },
  { address: '198.51.100.1', prefix: 24 },
  { address: '2001:db8::1', prefix: 64 },
];
const nodes = [{ address: '192.0.2.1' }, { address: '192.0.2.2' }, { address: '2001:db8::2' }];

test('a program may have this host, the nodes and their networks probed', () => {
  const allowed = ['127.0.0.1', '192.0.2.1', '198.51.100.1', '192.0.2.2', '192.0.2.99'];
  for (const address of [...allowed, '2001:db8::77']) {
    expect(mayProbe(address, own, nodes), address).toBe(true);
  }
});

test('and nothing else, such as a network of this host without other nodes', () => {
  for (const address of ['192.0.2.200', '198.51.100.2', '203.0.113.1', '2001:db8:1::1']) {
    expect(mayProbe(address, own, nodes), address).toBe(false);
  }
});
