import { describe, expect, test } from 'vitest';
import { addMs, type Instant, instant } from '../../../src/base/instant.ts';
import { PairRace, type RaceEffect, type RaceFacts } from '../../../src/core/fencing/pair-race.ts';
import { type FenceDevice, noFencing } from '../../../src/model/fencing/fencing.ts';
import { nodeId } from '../../../src/model/ids.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');

function device(id: string): FenceDevice {
  return {
    id,
    agent: 'fence_ipmilan',
    parameters: {},
    secrets: {},
    targets: [{ node: bravo, plug: undefined }],
    runners: undefined,
    timeoutMs: 10_000,
    checkEveryMs: undefined,
  };
}

/** Alpha against bravo. */
class World {
  readonly race = new PairRace();
  now: Instant = instant(0);
  facts: RaceFacts = {
    fencing: { ...noFencing, devices: [device('one'), device('two')], attempts: 2 },
    self: alpha,
    incarnation: 5,
    peer: bravo,
    peerIncarnation: 6,
    mayFence: true,
    delayMs: 0,
    wallMs: 0,
  };

  after(ms: number): readonly RaceEffect[] {
    this.now = addMs(this.now, ms);
    return this.race.step({ kind: 'look', facts: this.facts }, this.now);
  }

  /** The device that works now says how it went. */
  answers(succeeded: boolean): readonly RaceEffect[] {
    const number = this.race.request?.tries.at(-1)?.number ?? 0;
    const result = { kind: 'result', try: number, succeeded, reason: 'said so' } as const;
    return this.race.step(result, this.now);
  }

  get working(): string | undefined {
    const last = this.race.request?.tries.at(-1);
    return last?.end === undefined ? last?.device : undefined;
  }
}

describe('the fence race of two voters', () => {
  test('the one that runs more begins immediately, and a device that says off is the proof', () => {
    const world = new World();
    world.after(0);
    expect(world.working).toBe('one');
    const [proven] = world.answers(true);
    expect(proven?.request).toMatchObject({ node: bravo, incarnation: 6, off: ['one'] });
  });

  test('the answer to what was voided counts for nothing that is begun in the same moment', () => {
    const world = new World();
    world.after(0);
    const voided = world.race.request?.tries.at(-1)?.number ?? 0;
    world.race.step({ kind: 'void' }, world.now);
    world.after(0);
    expect(world.working).toBe('one');
    const late = { kind: 'result', try: voided, succeeded: true, reason: 'off' } as const;
    expect(world.race.step(late, world.now)).toEqual([]);
    expect(world.working).toBe('one');
  });

  test('the other one waits its delay, from the moment at which it could begin', () => {
    const world = new World();
    world.facts = { ...world.facts, delayMs: 5000 };
    world.after(0);
    expect([world.race.stage, world.race.deadline()]).toEqual(['delays', 5000]);
    world.after(4999);
    expect(world.working).toBeUndefined();
    world.after(1);
    expect(world.working).toBe('one');
  });

  test('to hear the other one ends it, with what a device is about to answer', () => {
    const world = new World();
    world.after(0);
    world.facts = { ...world.facts, mayFence: false };
    world.after(10);
    expect(world.race.request).toBeUndefined();
    expect(world.answers(true)).toEqual([]);
  });

  test('a pledge given ends it, too: only a fencing that begins after it proves anything (T3)', () => {
    const world = new World();
    world.after(0);
    const [first] = world.race.request?.tries ?? [];
    world.race.step({ kind: 'void' }, world.now);
    const late = { kind: 'result', try: first?.number ?? 0, succeeded: true, reason: '' } as const;
    expect(world.race.step(late, world.now)).toEqual([]);
  });

  test('after a device the next one, after the last one another round, and after all of them a pause', () => {
    const world = new World();
    const used: (string | undefined)[] = [];
    world.after(0);
    for (let i = 0; i < 4; i += 1) {
      used.push(world.working);
      world.answers(false);
      world.after(2000);
    }
    expect(used).toEqual(['one', 'two', 'one', 'two']);
    expect(world.race.request).toBeUndefined();
    world.after(20_000);
    expect(world.working).toBe('one');
  });

  test('a device that this node must not run is no device of its', () => {
    const world = new World();
    const devices = [{ ...device('one'), runners: ['bravo'] }, device('two')];
    world.facts = { ...world.facts, fencing: { ...noFencing, devices } };
    world.after(0);
    expect(world.working).toBe('two');
  });
});
