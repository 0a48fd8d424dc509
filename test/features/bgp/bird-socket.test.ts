import { expect, test } from 'vitest';
import { bfdNeighboursIn, sessionIn } from '../../../src/features/bgp/host/bird-socket.ts';

const protocols = [
  'Name       Proto      Table      State  Since         Info',
  'floating   Direct     ---        up     18:55:51.094  ',
  'peer-a.b   BGP        ---        up     2026-12-28    Established   ',
  'peer-a     BGP        ---        start  18:55:51.094  Active        Received: Bad peer AS',
  'peer-Idle  BGP        ---        start  18:55:51.094  Connect       ',
];

test('the state of a session is read with its last error', () => {
  expect(sessionIn(protocols, 'peer-a.b')).toEqual({ state: 'Established' });
  expect(sessionIn(protocols, 'peer-a')).toEqual({
    state: 'Active',
    error: 'Received: Bad peer AS',
  });
  expect(sessionIn(protocols, 'peer-Idle')).toEqual({ state: 'Connect' });
  expect(sessionIn(protocols, 'peer-b')).toBeUndefined();
});

test('only neighbours that answer BFD count', () => {
  const lines = [
    'IP address                Interface  State      Since         Interval  Timeout',
    '10.0.0.2                  e0         Down       18:55:51.096    1.000    0.000',
    'fd77::4                   ---        Up         18:55:51.096    0.300    0.900',
  ];
  expect(bfdNeighboursIn(lines)).toEqual(['fd77::4']);
});
