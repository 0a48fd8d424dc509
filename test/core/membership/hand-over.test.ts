import { expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { HandOver } from '../../../src/core/membership/hand-over.ts';
import type { HeartTiming } from '../../../src/core/membership/heart-protocol.ts';
import { never } from '../../../src/core/membership/never.ts';

it('has no deadline in the past while it waits for a stop that hangs', () => {
  const handOver = new HandOver();
  const completes = (isClosing: boolean, atMs: number): boolean =>
    handOver.completes({ leaseUntil: undefined, isClosing }, undefined, instant(atMs));
  handOver.begin(instant(0));
  expect(completes(true, 2000)).toBe(false);
  expect(handOver.due()).toBe(never);
  expect(completes(false, 3000)).toBe(true);
});

it('waits for the end of a lease that is too short for a restart, but not for ever', () => {
  const timing = { detectMaxMs: 5000 } as HeartTiming;
  const completes = (handOver: HandOver, atMs: number, leftMs?: number): boolean => {
    const leaseUntil = leftMs === undefined ? undefined : instant(atMs + leftMs);
    return handOver.completes({ leaseUntil, isClosing: false }, timing, instant(atMs));
  };
  const ending = new HandOver();
  const renewed = new HandOver();
  for (const handOver of [ending, renewed]) {
    handOver.begin(instant(0));
    expect(completes(handOver, 2000, 200)).toBe(false);
    expect(handOver.due()).toBe(7000);
  }
  expect(completes(ending, 2200)).toBe(true);
  expect([completes(renewed, 6900, 400), completes(renewed, 7000, 400)]).toEqual([false, true]);
});
