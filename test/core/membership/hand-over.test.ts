import { expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { HandOver } from '../../../src/core/membership/hand-over.ts';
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
