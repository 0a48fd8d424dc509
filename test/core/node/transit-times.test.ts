import { expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { TransitTimes } from '../../../src/core/node/members/transit-times.ts';
import { beta } from '../store/store-world.ts';

const WALL_MS = 1_700_000_000_000;
const clean = { isLossy: false, isNew: false };
const lossy = { ...clean, isLossy: true };

/** The delays that are found for messages, one every second, of a sender whose wall clock is behind by this time. */
function found(delaysMs: readonly number[], behindMs: number, paths = clean): readonly number[] {
  const times = new TransitTimes();
  return delaysMs.map((delayMs, count) => {
    const atMs = 1000 * count;
    const sent = { clock: 1, at: instant(atMs + 77_000), wallMs: WALL_MS + atMs - behindMs };
    const arrival = { now: instant(atMs + delayMs), wallMs: WALL_MS + atMs + delayMs, ...paths };
    return times.delayOf(beta, sent, arrival);
  });
}

it('believes the wall clocks while all messages of a sender were slow', () => {
  expect(found([900, 620, 750], 0)).toEqual([900, 620, 750]);
});

it('needs no wall clocks after two messages that were equally quick', () => {
  expect(found([0, 0, 0, 300], 4000).slice(1)).toEqual([0, 0, 297]);
});

it('needs four of them on paths that lose packets', () => {
  expect(found([610, 600, 710], 0, lossy)).toEqual([610, 600, 710]);
  expect(found([0, 0, 0, 0, 300], 4000, lossy).slice(2)).toEqual([4000, 0, 297]);
});

it('doubts two equally quick messages on new paths as soon as a third one is much slower', () => {
  const paths = { isLossy: false, isNew: true };
  expect(found([600, 600, 1070], 0, paths).at(-1)).toBe(1070);
  expect(found([0, 0, 0], 4000, paths).slice(1)).toEqual([0, 0]);
});

it('does not take a wall clock that is far off for a delay', () => {
  expect(found([0, 300], 3_600_000)).toEqual([0, 297]);
  expect(found([0, 300], -4000)).toEqual([0, 297]);
});

it('does not take two messages that were sent together for a sign that they were quick', () => {
  const times = new TransitTimes();
  const sent = { clock: 1, at: instant(77_000), wallMs: WALL_MS };
  const arrival = { now: instant(200), wallMs: WALL_MS + 200, ...clean };
  expect([1, 2].map(() => times.delayOf(beta, sent, arrival))).toEqual([200, 200]);
});

it('dates no operation before its order, although the clock of its node is behind', () => {
  const state = { order: () => ({ atMs: WALL_MS - 500 }) };
  const context = { state, now: instant(0), wallMs: WALL_MS };
  const sent = { clock: 1, at: instant(77_000), wallMs: WALL_MS - 3000 };
  const result = { kind: 'result', order: 7, durationMs: 100 };
  expect(new TransitTimes().arrived(beta, result, sent, context).agoMs).toBe(400);
});
