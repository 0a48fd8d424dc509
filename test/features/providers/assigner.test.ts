import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { AssignerWorld, fair, ONE_WAY_MS } from './support/assigner-world.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const COMPARE_MS = 15_000;

/** Node 0 has had the address for a while. */
function settled(): AssignerWorld {
  const world = new AssignerWorld(new Prng(1), 2);
  world.setDuty(0, 'assign');
  world.run(20 * MINUTE_MS);
  expect(world.holder).toBe(0);
  return world;
}

function callsSince(world: AssignerWorld, sinceMs: number, node?: number): number {
  return world.calls.filter((it) => it.atMs >= sinceMs && it.node === (node ?? it.node)).length;
}

/** Faults of the API and of nodes for some minutes; returns the node that has the address at the end. */
function storm(world: AssignerWorld, prng: Prng): number {
  const share = (most: number): number => (prng.chance(0.7) ? prng.fraction() * most : 0);
  const nodes = [...world.nodes.keys()];
  world.actionMs = prng.pick([100, 2000, 10_000, 60_000]);
  world.weather = {
    lost: share(0.4),
    late: share(0.6),
    lateMs: prng.pick([2000, 20_000, 90_000]),
    refused: share(0.5),
    throttled: share(0.2),
    failedActions: share(0.3),
    stale: share(0.3),
    isUnlocked: prng.chance(0.5),
  };
  let owner = 0;
  for (let steps = prng.integer(2, 20); steps > 0; steps -= 1) {
    owner = prng.pick(nodes);
    // In a partition the former owner keeps its claim.
    const isPartition = steps > 1 && prng.chance(0.2);
    for (const node of nodes.filter((it) => it !== owner && !isPartition)) {
      world.setDuty(node, prng.chance(0.3) ? 'off' : 'standby');
    }
    if (prng.chance(0.2)) world.setDuty(owner, prng.pick(['off', 'watch'] as const));
    world.setDuty(owner, 'assign');
    if (prng.chance(0.5)) world.membersChanged();
    world.run(prng.pick([10, 300, 3000, 30_000]) * prng.fraction());
  }
  return owner;
}

describe('the assignment of an address at its provider', () => {
  it('is right at the end of each of 1000 runs with late and lost calls', () => {
    let corrected = 0;
    for (let seed = 1; seed <= 1000; seed += 1) {
      const prng = new Prng(seed);
      const world = new AssignerWorld(prng, prng.integer(2, 4));
      const owner = storm(world, prng);
      world.weather = { ...fair, isUnlocked: world.weather.isUnlocked };
      let wasRight = false;
      let wasTaken = false;
      for (let seconds = 0; seconds < 600; seconds += 2) {
        world.run(2000);
        wasTaken ||= wasRight && world.holder !== owner;
        wasRight ||= world.holder === owner;
      }
      if (wasTaken) corrected += 1;
      const { finding } = world.node(owner).assigner;
      expect([seed, world.holder, finding]).toEqual([
        seed,
        owner,
        { destination: { kind: 'here' } },
      ]);
      const moves = world.moves.length;
      const sinceMs = world.now;
      world.run(2 * MINUTE_MS);
      expect([seed, world.moves.length, callsSince(world, sinceMs, owner) <= 9]).toEqual([
        seed,
        moves,
        true,
      ]);
    }
    // The runs do contain calls of former owners that take the address away again.
    expect(corrected).toBeGreaterThan(100);
  });

  it('takes only the time of the API after a takeover', () => {
    const world = settled();
    world.setDuty(0, 'off');
    world.setDuty(1, 'assign');
    world.run(ONE_WAY_MS + world.actionMs);
    expect(world.holder).toBe(1);
    world.run(500);
    expect(world.node(1).assigner.finding.destination.kind).toBe('here');
  });

  it('is not repeated by a new agent', () => {
    const world = settled();
    world.setDuty(0, 'off');
    world.setDuty(0, 'assign');
    world.run(HOUR_MS);
    expect(world.calls.filter(({ call }) => call.kind === 'assign')).toHaveLength(1);
  });

  it.each([
    [3000, 4000],
    [HOUR_MS, COMPARE_MS],
  ])('is corrected if a former owner changes it after %i ms', (afterMs, noticeMs) => {
    const world = settled();
    world.setDuty(0, 'off');
    world.setDuty(1, 'assign');
    world.run(afterMs);
    world.move(0);
    world.run(noticeMs + 4 * ONE_WAY_MS + world.actionMs);
    expect(world.holder).toBe(1);
  });

  it('is only watched in maintenance', () => {
    const world = settled();
    world.setDuty(0, 'watch');
    world.move(1);
    world.run(HOUR_MS);
    expect([world.holder, world.node(0).assigner.finding.destination.kind]).toEqual([
      1,
      'elsewhere',
    ]);
    world.setDuty(0, 'assign');
    world.run(3000);
    expect(world.holder).toBe(0);
  });

  it('costs 240 calls an hour, and 6 on a standby', () => {
    const world = settled();
    const sinceMs = world.now;
    world.run(HOUR_MS);
    expect(callsSince(world, sinceMs, 0)).toBeLessThanOrEqual(240);
    expect(callsSince(world, sinceMs, 1)).toBeLessThanOrEqual(6);
  });

  it('reports an API that is down after a minute, and after 5 s if the address has to move', () => {
    const world = settled();
    world.weather = { ...fair, refused: 1 };
    world.run(30_000);
    expect(world.node(0).assigner.finding).toEqual({ destination: { kind: 'here' } });
    world.run(2 * MINUTE_MS);
    expect(world.node(0).assigner.finding).toEqual({
      destination: { kind: 'here' },
      trouble: 'HTTP status 503',
    });
    world.setDuty(0, 'off');
    world.setDuty(1, 'assign');
    world.run(10_000);
    expect(world.node(1).assigner.finding).toEqual({
      destination: { kind: 'unknown' },
      trouble: 'HTTP status 503',
    });
    world.run(HOUR_MS);
    world.weather = fair;
    world.run(COMPARE_MS + 3000);
    expect(world.holder).toBe(1);
  });

  it('stays within the rate limit while two owners see the members change every second', () => {
    const world = settled();
    world.setDuty(1, 'assign');
    const sinceMs = world.now;
    for (let seconds = 0; seconds < 3600; seconds += 1) {
      world.membersChanged();
      world.run(1000);
    }
    expect(callsSince(world, sinceMs)).toBeLessThan(3100);
  });
});

describe('a pair in a partition, in which both nodes have the address', () => {
  function divided(): AssignerWorld {
    const world = settled();
    world.setDuty(1, 'assign');
    world.membersChanged();
    world.run(HOUR_MS);
    return world;
  }

  it('moves it every five minutes, far below the rate limit', () => {
    const world = divided();
    const moves = world.moves.length;
    const sinceMs = world.now;
    expect(callsSince(world, sinceMs - HOUR_MS)).toBeLessThan(900);
    world.run(HOUR_MS);
    expect(world.moves.length - moves).toBeLessThanOrEqual(12);
    expect(callsSince(world, sinceMs)).toBeLessThan(700);
    const waiting = world.node(1 - (world.holder ?? 0)).assigner.finding;
    expect(waiting).toMatchObject({ destination: { kind: 'elsewhere' }, isContested: true });
  });

  it('takes it back within that time if the other node dies', () => {
    const world = divided();
    const dead = world.holder ?? 0;
    world.setDuty(dead, 'off');
    world.run(5 * MINUTE_MS + COMPARE_MS + 3000);
    expect(world.holder).toBe(1 - dead);
  });

  it('takes it back immediately when the partition ends', () => {
    const world = divided();
    const loser = world.holder ?? 0;
    world.setDuty(loser, 'standby');
    world.membersChanged();
    world.run(3000);
    expect(world.holder).toBe(1 - loser);
  });
});
