import { expect, it } from 'vitest';
import { nextMove } from '../../../src/features/volumes/node/moves.ts';

const paired = { nodes: ['a', 'b'], current: ['a', 'b'], holder: 'a', link: 'open' };
const only = { current: ['a'], link: 'cut', outdated: 'b' };
const old = { current: ['b'], holder: 'b', link: 'cut', outdated: 'a' };
const primary = { isPrimary: true, isMounted: true };
const apart = { link: 'none', peerDisk: 'unknown' };
const returned = { invitedRoute: 'net0', isWatched: false };

/** The move of the node `a`, which is a connected secondary unless the arguments say otherwise. */
function moveOf(volume, seen, view = {}) {
  const usual = { link: 'connected', disk: 'current', peerDisk: 'current', isPrimary: false };
  const { ask, step } =
    nextMove(
      {
        self: 'a',
        other: 'b',
        partner: 'b',
        isOtherPresent: true,
        hasQuorum: true,
        ...view,
        volume: { paths: ['/srv'], ordered: ['/srv'], ...paired, ...volume },
      },
      { hasStorage: true, device: { ...usual, ...seen }, ...seen },
      view.isWatched ?? true,
    ) ?? {};
  return [ask, step?.kind].filter(Boolean).join(', then ') || 'nothing';
}

it.each([
  ['a paired primary', 'nothing', {}, primary],
  ['a frozen primary', 'disconnect', {}, { ...primary, link: 'seeking', isFrozen: true }],
  [
    'a frozen primary that stands alone',
    'alone, then thaw',
    {},
    { ...primary, ...apart, isFrozen: true },
  ],
  [
    'a frozen primary without a quorum',
    'nothing',
    {},
    { ...primary, link: 'seeking', isFrozen: true },
    { hasQuorum: false },
  ],
  ['a primary whose peer has no disk', 'disconnect', {}, { ...primary, peerDisk: 'none' }],
  ['a primary without a disk', 'detached, then look', {}, { ...primary, disk: 'none' }],
  ['a frozen primary without a disk', 'cut-off', {}, { ...primary, disk: 'none', isFrozen: true }],
  ['an outdated primary', 'leave', old, primary],
  ['a secondary with the order to start', 'take, then promote', {}, {}, { isOrdered: true }],
  [
    'one whose working peer is still primary',
    'nothing',
    {},
    { isPeerPrimary: true },
    { isOrdered: true },
  ],
  [
    'one whose lost peer is still primary',
    'disconnect',
    {},
    { isPeerPrimary: true },
    { isOrdered: true, isOtherPresent: false },
  ],
  ['one that has not flushed', 'disconnect', {}, apart, { isOrdered: true }],
  [
    'one that has flushed',
    'alone, then promote',
    {},
    { ...apart, isFlushed: true },
    { isOrdered: true },
  ],
  ['a copy without a device', 'detached, then attach', {}, { device: undefined }],
  ['an old copy before the holder is ready', 'nothing', old, apart],
  ['an old copy that is invited', 'link, then connect', old, apart, { invitedRoute: 'net0' }],
  ['one that may have gone back in time', 'detached, then invalidate', old, apart, returned],
  [
    'one that has said goodbye',
    'link, then connect',
    old,
    { ...apart, disk: 'outdated' },
    returned,
  ],
  [
    'a holder after a restart of its agent',
    'alone, then thaw',
    { ...only, link: 'open' },
    { ...primary, ...apart },
  ],
  [
    'a holder that is ahead',
    'link, then connect',
    { ...only, link: 'open' },
    { ...primary, ...apart, isAhead: true },
  ],
  ['a holder after the resync', 'pair, then look', { ...only, link: 'open' }, primary],
  [
    'an incomplete copy while none is current',
    'yield, then look',
    { current: [] },
    { ...apart, disk: 'partial' },
  ],
  [
    'a node without storage while none is current',
    'yield, then look',
    { current: [] },
    { device: undefined, hasStorage: false },
  ],
  ['the only copy without its storage', 'nothing', only, { device: undefined, hasStorage: false }],
])('%s: %s', (_, move, volume, seen, view = {}) => {
  expect(moveOf(volume, seen, view)).toBe(move);
});
