import { describe, expect, test } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { DiskGuard, type DiskGuardEffect } from '../../../src/core/membership/disk-guard.ts';
import type { DiskDuty, WatchRecord } from '../../../src/model/fencing/fence-disk.ts';
import { nodeId } from '../../../src/model/ids.ts';

/** What test/sim/disks leaves out: its node always has a resource, and never leaves. */
describe('a bound node whose lease has ended and whose disk is away', () => {
  const place = { device: 'san', disks: ['/a'], since: 3, node: nodeId('alpha'), slot: 0 };
  const memory = {
    index: 9,
    hasResources: true,
    watched: { place, incarnation: 7 },
    isBound: true,
  };

  function guardWith(change: Partial<DiskDuty>): { guard: DiskGuard; resets: boolean } {
    const now = instant(1000);
    const guard = new DiskGuard({
      memory,
      timeoutMs: 5000,
      waitMs: 20_000,
      leaseUntil: () => instant(0),
      now,
    });
    const duty = { index: 10, place, hasResources: true, left: undefined, ordered: undefined };
    const effects: readonly DiskGuardEffect[] = [
      ...guard.step({ kind: 'gate', incarnation: 7 }, now),
      ...guard.step({ kind: 'duty', duty: { ...duty, ...change } }, now),
      ...guard.step({ kind: 'wake' }, instant(6000)),
    ];
    return { guard, resets: effects.some(({ kind }) => kind === 'reset-host') };
  }

  test('is reset, also if the device is removed meanwhile', () => {
    expect([guardWith({}).resets, guardWith({ place: undefined }).resets]).toEqual([true, true]);
  });

  test('is not reset if it has left the cluster', () => {
    expect([guardWith({ left: 7 }).resets, guardWith({ left: 6 }).resets]).toEqual([false, true]);
  });

  test('may disarm its watchdog only if the newest log has no resource on it', () => {
    const duties = [{}, { hasResources: false }, { hasResources: false, index: 8 }];
    expect(duties.map((duty) => guardWith(duty).guard.mayDisarm)).toEqual([false, true, false]);
  });
});

test('a heart replaces the record of an older one with the whole wait, which older nodes read too', () => {
  const place = { device: 'san', disks: ['/a'], since: 3, node: nodeId('alpha'), slot: 0 };
  const owner = { node: place.node, since: 3, incarnation: 7 };
  const memory = {
    index: 9,
    hasResources: true,
    watched: { place, incarnation: 7 },
    isBound: true,
  };
  const writtenAfter = (watch: WatchRecord): readonly WatchRecord[] => {
    const now = instant(0);
    const guard = new DiskGuard({
      memory,
      timeoutMs: 5000,
      waitMs: 20_000,
      leaseUntil: () => instant(500),
      now,
    });
    guard.step({ kind: 'wake' }, now);
    return guard
      .step({ kind: 'read-done', disk: '/a', reading: { watch, order: undefined } }, now)
      .flatMap((effect) => (effect.kind === 'write-watch' ? effect.watch : []));
  };
  const whole = { ...owner, watchdogMs: 20_000, timeoutMs: 5000 };
  expect(writtenAfter({ ...owner, watchdogMs: 5000 })).toEqual([whole]);
  expect(writtenAfter(whole)).toEqual([]);
});
