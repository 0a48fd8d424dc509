import { expect, test } from 'vitest';
import { WayCheck } from '../../../src/features/handover/host/way-check.ts';

const idle = { state: 'established', sendQueue: 0, retransmits: 0, acknowledgedAgoMs: 9000 };
const stuck = { ...idle, sendQueue: 4000, retransmits: 2, acknowledgedAgoMs: 1100 };

test.each([
  ['idle clients, and the probe has arrived', true, [idle], false],
  ['idle clients, and the probe is lost', false, [idle], true],
  ['a download that has stalled with the move', true, [idle, stuck], true],
  [
    'one that has stalled beside one that runs',
    false,
    [stuck, { ...idle, acknowledgedAgoMs: 5 }],
    false,
  ],
  ['a client that was gone before', true, [idle, { ...stuck, acknowledgedAgoMs: 9000 }], false],
])('after a second with %s, the way is judged', (_, hasProbe, sockets, isBlocked) => {
  const way = Object.assign(new WayCheck(), { hasProbe });
  expect(way.isBlocked(sockets as never, 0)).toBe(false);
  expect(way.isBlocked(sockets as never, 1000)).toBe(isBlocked);
});
