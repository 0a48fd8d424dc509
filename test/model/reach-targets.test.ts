import { expect, test } from 'vitest';
import { readReachTargets } from '../../src/model/network/reach-targets.ts';

test('targets are addresses to ping, or with a port to connect to', () => {
  expect(readReachTargets('192.0.2.1, 192.0.2.7:443 2001:db8::1,[2001:db8::7]:53')).toEqual([
    { address: '192.0.2.1', port: undefined },
    { address: '192.0.2.7', port: 443 },
    { address: '2001:db8::1', port: undefined },
    { address: '2001:db8::7', port: 53 },
  ]);
});

test.each([
  ['', 'no address'],
  [' , ', 'no address'],
  ['gateway', "'gateway' is neither an IP address nor ADDRESS:PORT"],
  ['192.0.2.1/24', "'192.0.2.1/24' is neither an IP address nor ADDRESS:PORT"],
  ['192.0.2.1, 192.0.2.1:0', "'192.0.2.1:0' is neither an IP address nor ADDRESS:PORT"],
  ['[192.0.2.1]:80', "'[192.0.2.1]:80' is neither an IP address nor ADDRESS:PORT"],
  ['-f', "'-f' is neither an IP address nor ADDRESS:PORT"],
  [Array.from({ length: 9 }, (_, at) => `192.0.2.${at + 1}`).join(), 'more than 8 addresses'],
])('%j is refused', (text, message) => {
  expect(readReachTargets(text)).toBe(message);
});
