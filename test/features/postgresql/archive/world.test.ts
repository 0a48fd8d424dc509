import { ok } from 'node:assert';
import { expect, test } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { type Bug, World } from './world.ts';

const seeds = Array.from({ length: Number(process.env.HOLDFAST_RUNS ?? 40) }, (_, at) => at + 1);

function storm(world: World, prng: Prng): void {
  const host = () => prng.pick(world.hosts);
  const often = [
    () => world.write(),
    () => world.follow(host()),
    () => world.follow(host()),
    () => world.tend(host(), true),
    () => world.tend(host(), true),
    () => world.runArchiver(),
    () => world.recycle(host()),
  ];
  const seldom = [
    () => world.promote(host()),
    () => world.promote(host()),
    () => world.repair(host()),
    () => Object.assign(world, { isAway: !world.isAway }),
    () => Object.assign(host(), { isOn: prng.chance(0.7), pushed: [], failures: [] }),
  ];
  for (let step = 0; step < 200; step += 1) {
    prng.pick(prng.chance(0.2) ? seldom : often)();
    world.check();
  }
}

function run(seed: number, bug?: Bug): void {
  const prng = new Prng(seed);
  const world = new World(prng, bug);
  storm(world, prng);
  world.isAway = false;
  for (const host of world.hosts) host.isOn = true;
  const isDone = () =>
    world.missing().length === 0 &&
    world.set.archive?.owed.length === 1 &&
    world.hosts.every(({ saved }) => saved.length === 0);
  for (let round = 0; round < 200 && !isDone(); round += 1) {
    // A saved segment that has diverged is removed only when its successor is archived.
    if (world.missing().length === 0 && round % 5 === 0) world.write();
    world.runArchiver();
    for (const host of world.hosts) {
      world.follow(host);
      world.tend(host);
    }
    world.check();
  }
  ok(isDone(), `the archive lacks ${world.missing()}: ${JSON.stringify(world.set.archive)}`);
}

test('after random promotions, repairs and outages, the archive has each file of the lineage', () => {
  for (const seed of seeds) expect(() => run(seed), `seed ${seed}`).not.toThrow();
});

test.each([
  ['no slot', /the archive lacks/],
  ['no rescue', /the archive lacks/],
  ['marks outlast a repair', /neither archived nor owed/],
] as const)('the checks notice the bug "%s"', (bug, message) => {
  expect(() => {
    for (const seed of seeds) run(seed, bug);
  }).toThrow(message);
});
