import { expect, it } from 'vitest';
import { between, exponential, forkPrng } from '../random-streams.ts';
import type { Protection } from '../simulation.ts';
import { services } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

/** More of them: HOLDFAST_DISARM_SEEDS=500. */
const seeds = Array.from(
  { length: Number(process.env.HOLDFAST_DISARM_SEEDS ?? 3) },
  (_, at) => at + 1,
);
const protections: readonly Protection[] = ['none', 'fencing', 'none', 'watchdog', 'pair', 'keep'];

it.each(seeds)('nothing runs twice when faults hit the transitions: seed %i', (seed) => {
  const protection = protections[seed % protections.length] ?? 'none';
  const nodes = protection === 'pair' ? 2 : 3;
  const cluster = new Disarmable({ seed, protection, nodes }).start();
  const { faults, simulation } = cluster;
  const prng = forkPrng(seed, 'disarm');
  const anyHost = () => cluster.host(prng.integer(0, nodes - 1));
  const later = (undo: () => void): void =>
    void simulation.queue.after(between(prng, 100, 5000), undo);
  const harms: readonly (() => void)[] = [
    () => later(faults.isolate(anyHost().index)),
    () => later(faults.deafen(anyHost().index)),
    () => later(faults.mute(anyHost().index)),
    () => anyHost().killAgent(),
    () => anyHost().stallAgent(between(prng, 100, 3000)),
    () => anyHost().killHeart(between(prng, 50, 300)),
    () => {
      const host = anyHost();
      host.powerOff();
      later(() => host.powerOn());
    },
  ];
  for (let round = 0; round < 10; round += 1) {
    const forMs = prng.chance(0.5) ? prng.integer(1000, 4000) : undefined;
    const request =
      round % 2 === 0
        ? ({ kind: 'disarm', forMs, reason: undefined } as const)
        : ({ kind: 'arm' } as const);
    simulation.request(anyHost().index, { ...request, manager: undefined, by: 'test' }, () => {});
    // Mostly within the few milliseconds of the transition.
    cluster.run(exponential(prng, prng.chance(0.7) ? 40 : 1500));
    harms[prng.integer(0, harms.length - 1)]?.();
    cluster.run(between(prng, 200, 6000));
  }
  cluster.run(15_000);
  for (const host of simulation.hosts) if (!host.powered) host.powerOn();
  cluster.run(10_000);
  cluster.arm();
  cluster.untilWhole(60_000);
  expect(cluster.outside()).toEqual([]);
  expect(services.map((name) => cluster.ownersOf(name).length)).toEqual([1, 1, 1]);
});
