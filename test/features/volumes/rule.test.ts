import { expect, it } from 'vitest';
import { granted } from '../../../src/features/volumes/model/rule.ts';

const paired = { nodes: ['a', 'b'], current: ['a', 'b'], holder: 'a', link: 'open' };
const cut = { ...paired, current: ['a'], link: 'cut', outdated: 'b' };
const resyncing = { ...cut, link: 'open' };
const broken = { ...paired, current: ['a'], link: 'broken' };
const unknown = { ...paired, current: [] };

const ask = (volume, node, request, hasRival = false) =>
  granted(volume, { node, request, hasRival });

it.each([
  ['V1 deposes the holder', paired, 'b', 'alone', { current: ['b'], link: 'cut', deposed: 'a' }],
  ['V1 outdates the secondary', paired, 'a', 'alone', { outdated: 'b', deposed: undefined }],
  ['V2 changes the holder', paired, 'b', 'take', { holder: 'b' }],
  ['V4 breaks the link', paired, 'b', 'detached', { current: ['a'], link: 'broken' }],
  ['V3 lets the copies meet', broken, 'a', 'detached', { current: [], link: 'open' }],
  ['V3 doubts a holder that may have been connected', resyncing, 'a', 'detached', { current: [] }],
  ['V5 opens the link', cut, 'b', 'link', { link: 'open' }],
  ['V6 counts both copies', resyncing, 'a', 'pair', { current: ['a', 'b'], outdated: undefined }],
  ['V7 leaves the other copy', unknown, 'a', 'yield', { current: ['b'], outdated: 'a' }],
  [
    'V8 ends with the next attach',
    { ...cut, deposed: 'b' },
    'b',
    'detached',
    { deposed: undefined },
  ],
])('%s', (_, volume, node, request, fields) => {
  expect(ask(volume, node, request)).toMatchObject(fields);
});

it('keeps the only copy through a restart while the link is cut', () => {
  expect({ ...cut, ...ask(cut, 'a', 'detached') }).toEqual(cut);
});

it.each([
  ['an old copy go on alone', cut, 'b', 'alone'],
  ['a copy go on alone beside a rival', paired, 'b', 'alone', true],
  ['a copy take over beside a rival', paired, 'b', 'take', true],
  ['a copy take over during a resync', resyncing, 'b', 'take'],
  ['the holder open the link', cut, 'a', 'link'],
  ['a deposed node open the link', { ...cut, deposed: 'b' }, 'b', 'link'],
  ['a restarted copy connect before the cut', broken, 'b', 'link'],
  ['the secondary pair the copies', resyncing, 'b', 'pair'],
  ['the holder pair the copies over a broken link', broken, 'a', 'pair'],
  ['a copy yield to the outdated one', { ...resyncing, current: [] }, 'a', 'yield'],
  ['a copy yield while one is current', resyncing, 'b', 'yield'],
  ['a node without a copy ask', paired, 'c', 'detached'],
])('does not let %s', (_, volume, node, request, hasRival = false) => {
  expect(ask(volume, node, request, hasRival)).toBeUndefined();
});
