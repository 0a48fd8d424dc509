import { beforeEach, describe, expect, it } from 'vitest';
import { type Instant, instant } from '../../../src/base/instant.ts';
import {
  Unfencer,
  type UnfencerEffect,
  type UnfencerFacts,
} from '../../../src/core/fencing/unfencer.ts';
import { type FenceDevice, noFencing } from '../../../src/model/fencing/fencing.ts';
import { unfencedMark } from '../../../src/model/fencing/unfencing.ts';
import { alpha, beta } from '../store/store-world.ts';
import { device } from './fence-world.ts';

const disks: FenceDevice = {
  ...device('disks', alpha, beta),
  targets: [alpha, beta].map((node) => ({ node, plug: undefined })),
  unfences: true,
};
const ok = { status: 'done', exitCode: 0, reason: 'Success' } as const;
const failed = { status: 'done', exitCode: 1, reason: 'no such disk' } as const;

let unfencer: Unfencer;
let now: Instant;
beforeEach(() => {
  unfencer = new Unfencer(alpha);
  now = instant(0);
});

function facts(change: Partial<UnfencerFacts> = {}): readonly UnfencerEffect[] {
  const fencing = { ...noFencing, devices: [disks, device('ipmi', alpha)] };
  const given = { fencing, incarnation: 7, attributes: {}, ...change };
  return unfencer.step({ kind: 'facts', facts: given }, now);
}

function runOf(effects: readonly UnfencerEffect[]): number {
  const [first] = effects;
  if (first?.kind !== 'run') throw new Error('nothing was run');
  return first.run.id;
}

describe('a node that joins', () => {
  it('has itself let in by each device that cuts off storage, under its own name, once', () => {
    const effects = facts();
    expect(effects).toMatchObject([{ kind: 'run', run: { action: 'on', plug: 'alpha' } }]);
    expect(facts()).toEqual([]);
    const mark = unfencedMark(disks, alpha);
    expect(unfencer.step({ kind: 'run-done', run: runOf(effects), result: ok }, now)).toEqual([
      { kind: 'unfenced', mark },
    ]);
    // Until the log shows it, and then.
    expect(facts()).toEqual([]);
    expect(facts({ attributes: { [mark.name]: mark.value } })).toEqual([]);
    expect(unfencer.deadline()).toBeUndefined();
  });

  it('does so again in its next incarnation, and with a device that has changed', () => {
    const mark = unfencedMark(disks, alpha);
    const attributes = { [mark.name]: mark.value };
    expect(facts({ attributes })).toEqual([]);
    const changed = { ...disks, parameters: { devices: '/dev/sdb' } };
    const fencing = { ...noFencing, devices: [changed] };
    expect(facts({ attributes, fencing })).toMatchObject([{ kind: 'run' }]);
    expect(facts({ incarnation: 9 }).map(({ kind }) => kind)).toEqual(['cancel', 'run']);
  });

  it('tries again where it is refused, says so each time, and says when it was let in after all', () => {
    let run = runOf(facts());
    const told = unfencer.step({ kind: 'run-done', run, result: failed }, now);
    expect(told).toMatchObject([
      { kind: 'checked', succeeded: false, reason: 'does not unfence alpha: no such disk' },
    ]);
    now = instant(Number(unfencer.deadline()));
    run = runOf(unfencer.step({ kind: 'wake' }, now));
    expect(unfencer.step({ kind: 'run-done', run, result: failed }, now)).toEqual(told);
    now = instant(Number(unfencer.deadline()));
    run = runOf(unfencer.step({ kind: 'wake' }, now));
    expect(unfencer.step({ kind: 'run-done', run, result: ok }, now)).toMatchObject([
      { kind: 'unfenced' },
      { kind: 'checked', succeeded: true },
    ]);
  });

  it('is let in nowhere while it is no member, or is about to be fenced', () => {
    expect(facts({ incarnation: 0 })).toEqual([]);
    const run = runOf(facts());
    expect(facts({ incarnation: 0 })).toEqual([{ kind: 'cancel', run }]);
  });
});
