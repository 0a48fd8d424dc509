import { expect, it } from 'vitest';
import { resourceId } from '../../../src/model/ids.ts';
import { settingsOf } from '../../../src/model/resources/resource-settings.ts';
import type { Host } from '../host.ts';
import { between, forkPrng } from '../random-streams.ts';
import { statusOf } from '../support/cluster.ts';
import { Pair, recover } from '../support/pair.ts';

/** `HOLDFAST_PAIR_SEEDS=FIRST+COUNT` runs other seeds. */
const [first = 1, count = 6] = process.env.HOLDFAST_PAIR_SEEDS?.split('+').map(Number) ?? [];
const seeds = Array.from({ length: count }, (_none, at) => first + at);

/** Faults and commands in random order. Returns whether `front` is stopped by the last command of `user`, if that is certain. */
function storm(pair: Pair, user: Host, seed: number): boolean | undefined {
  const prng = forkPrng(seed, 'pair');
  const { hosts } = pair.simulation;
  let heal = (): void => {};
  let isStopped: boolean | undefined = false;
  const cut = (how: () => () => void): void => {
    heal();
    heal = how();
  };
  const steps: readonly ((host: Host) => unknown)[] = [
    (host) => host.powerOff(),
    (host) => host.powerOn(),
    (host) => host.powerOn(),
    () => [pair.voter.powerOff(), pair.reboot(pair.learner)],
    (host) => host.killAgent(),
    (host) => host.killHeart(between(prng, 50, 1500)),
    () => cut(() => pair.faults.partition([0])),
    (host) => cut(() => pair.faults.mute(host.index)),
    () => cut(() => () => {}),
    (host) => pair.order(host, { kind: prng.pick(['restart', 'cleanup']), resource: 'web' }),
    (host) => pair.order(host, { kind: 'move', resource: 'db', to: prng.pick(hosts).id }),
    () => {
      const wanted = prng.chance(0.4);
      isStopped = pair.switch(user, 'front', wanted)?.kind === 'done' ? wanted : undefined;
    },
  ];
  for (let step = 0; step < 20; step += 1) {
    prng.pick(steps)(prng.pick(hosts));
    pair.run(between(prng, 1, prng.pick([100, 1500, 8000])));
  }
  heal();
  return isStopped;
}

it.each(seeds)('a pair keeps one owner and the last command through a storm (seed %i)', (seed) => {
  const removes = seed % 2 === 0;
  const pair = new Pair({ seed, isWarm: seed % 5 > 1, twoHistories: removes });
  const user = seed % 3 === 0 ? pair.voter : pair.learner;
  const other = pair.otherThan(user);
  const isStopped = storm(pair, user, seed);
  user.powerOn();
  if (removes) {
    other.powerOff();
    pair.run(12_000);
    expect(recover(pair, user, other)).toMatchObject({ kind: 'done' });
  }
  other.powerOn();
  pair.run(40_000);
  const { targetRole } = settingsOf(statusOf(pair, user), resourceId('front'));
  if (isStopped !== undefined) expect(targetRole === 'stopped').toBe(isStopped);
  expect(pair.ownersOf('vip')).toHaveLength(targetRole === 'stopped' ? 0 : 1);
  expect(pair.ownersOf('db')).toHaveLength(1);
  expect(statusOf(pair, user).interim).toBeUndefined();
  if (removes) expect(pair.simulation.world.running(other.index)).toEqual([]);
});
