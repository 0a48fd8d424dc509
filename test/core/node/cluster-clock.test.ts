import { beforeEach, describe, expect, test } from 'vitest';
import { type Instant, instant } from '../../../src/base/instant.ts';
import { ClusterClock } from '../../../src/core/node/members/cluster-clock.ts';
import type { Applied } from '../../../src/core/node/node-part.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { alpha, beta, gamma } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const DAY_MS = 86_400_000;
const now: Instant = instant(0);

class Around extends FakeContext {
  isLeading = true;
}

let around: Around;
let clock: ClusterClock;
beforeEach(() => {
  around = new Around();
  around.world.join(alpha, beta, gamma);
  for (const node of [alpha, beta, gamma]) {
    around.world.apply({ kind: 'program', node, version: '2', level: FEATURE_LEVEL });
  }
  around.world.apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'root' });
  clock = new ClusterClock(DAY_MS);
  clock.advance(around.context);
});

/** The entry of a step, as the log gives it back. */
function entry(index: number, byMs: number): Applied {
  const command = { kind: 'clock-set', node: alpha, byMs, atMs: 0 } as const;
  return {
    entry: { index },
    done: { command, outcome: { kind: 'applied' } },
  } as unknown as Applied;
}

/** Another node leads, whose clock is a day behind. */
function follow(index = 50): void {
  around.leader = beta;
  around.isLeading = false;
  clock.receive(beta, { kind: 'clock', wallMs: 0, stateMs: 0, index }, around.context);
  clock.advance(around.context);
}

describe('the clock of the cluster', () => {
  test('follows a step of the leader when the times in the state have moved', () => {
    clock.set(3 * DAY_MS);
    clock.advance(around.context);
    clock.advance(around.context);
    expect(around.appended).toEqual([{ kind: 'clock-set', node: alpha, byMs: 2 * DAY_MS }]);
    expect([clock.wallMs(now), clock.stampMs(now)]).toEqual([DAY_MS, 3 * DAY_MS]);
    clock.applied(entry(101, 2 * DAY_MS), around.context);
    expect([clock.wallMs(now), clock.stampMs(now)]).toEqual([3 * DAY_MS, 3 * DAY_MS]);
  });

  test('follows small steps immediately', () => {
    clock.set(DAY_MS + 9000);
    clock.advance(around.context);
    expect(around.appended).toEqual([]);
    expect(clock.wallMs(now)).toBe(DAY_MS + 9000);
  });

  test('is that of the leader on all nodes, and a new leader moves the times to its own if more nodes have that', () => {
    follow();
    expect(clock.wallMs(now)).toBe(0);
    expect(clock.aheadMs(beta)).toBe(-DAY_MS);
    around.leader = alpha;
    around.isLeading = true;
    clock.advance(around.context);
    expect([around.appended, clock.wallMs(now)]).toEqual([[], 0]);
    clock.receive(gamma, { kind: 'clock', wallMs: DAY_MS, stateMs: 0, index: 50 }, around.context);
    clock.advance(around.context);
    expect(around.appended).toEqual([{ kind: 'clock-set', node: alpha, byMs: DAY_MS }]);
  });

  test('counts a step once, whether the entry or the message of the leader comes first', () => {
    follow(50);
    clock.applied(entry(50, DAY_MS), around.context);
    expect(clock.wallMs(now)).toBe(0);
    clock.applied(entry(51, 3 * DAY_MS), around.context);
    expect(clock.wallMs(now)).toBe(3 * DAY_MS);
  });

  test('ignores steps in a log that is read again after a start', () => {
    const fresh = new ClusterClock(DAY_MS);
    fresh.applied(entry(7, DAY_MS), around.context);
    expect(fresh.wallMs(now)).toBe(DAY_MS);
  });

  test('is reported to the other nodes, and to one that is connected again', () => {
    expect(around.sent.map(({ to }) => to)).toEqual([beta, gamma]);
    clock.advance(around.context);
    expect(around.sent).toHaveLength(2);
    clock.connected(beta, around.context);
    clock.advance(around.context);
    expect(around.sent).toHaveLength(4);
  });

  test('changes no times before all programs know how', () => {
    const old = new Around();
    old.world.join(alpha, beta);
    const early = new ClusterClock(0);
    early.advance(old.context);
    early.set(DAY_MS);
    early.advance(old.context);
    expect([old.appended, old.sent]).toEqual([[], []]);
    expect(early.wallMs(now)).toBe(DAY_MS);
  });
});
