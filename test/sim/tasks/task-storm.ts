import type { FaultKind } from '../fault-kinds.ts';
import { allKinds, type FaultPlan } from '../fault-plan.ts';
import { between, forkPrng } from '../random-streams.ts';

const HOUR_MS = 3_600_000;

/** Loss of power and of the network, also of the leader, and processes that die. */
const names = [
  'power-off',
  'two power-offs',
  'all power-off',
  'isolated',
  'partition',
  'pair cut',
  'agent killed',
  'long agent stall',
  'heart killed',
  'slow disk',
  'restart',
];

/** A user sets the clock, or it was wrong after a boot. */
const clockShift: FaultKind = {
  name: 'clock set',
  minMs: 0,
  maxMs: 0,
  strike: ({ host, prng }) => {
    const mostMs = prng.pick([5000, 60_000, HOUR_MS, 3 * HOUR_MS]);
    host.stepWallClock(between(prng, -mostMs, mostMs));
    return undefined;
  },
};

/** What goes wrong while tasks are due. In some seeds a clock is also wrong by years. */
export function taskStorm(seed: number): FaultPlan {
  const prng = forkPrng(seed, 'task storm');
  const wanted = prng.chance(0.1) ? [...names, 'clock step'] : names;
  const kinds = allKinds.filter(({ name }) => wanted.includes(name));
  return {
    profile: 'storm',
    gray: [],
    protection: 'none',
    oneAtATime: prng.chance(0.3),
    calmMs: 2000,
    kinds: [...new Map([...kinds, clockShift].map((kind) => [kind.name, kind])).values()],
    everyMs: between(prng, 3000, 12_000),
    driftMax: prng.pick([0, 0.0001, 0.001]),
  };
}
