import { AWAY_MS } from '../../src/core/node/leader/voter-choice.ts';
import { ambushesAt, isRaftNote } from './ambush-kinds.ts';
import type { FaultKind, Strike } from './fault-kinds.ts';
import type { Undo } from './faults.ts';
import type { Host } from './host.ts';
import { between } from './random-streams.ts';

/** After this time the votes have followed a failure: the loss, the wait, and two changes of the set. */
const FOLLOWED_MS = AWAY_MS + 12_000;

/** All hosts but two fail, so slowly that their services must come back each time. */
export const slowDecline: FaultKind = {
  name: 'one after the other',
  minMs: 2 * FOLLOWED_MS,
  maxMs: 6 * FOLLOWED_MS,
  strike: (strike) => decline(strike, () => FOLLOWED_MS),
};

/** Faults that make voters lose their votes, and faults in the middle of such a change. */
export const voteKinds: readonly FaultKind[] = [
  slowDecline,
  {
    name: 'one soon after the other',
    minMs: AWAY_MS,
    maxMs: 6 * AWAY_MS,
    strike: (strike) => decline(strike, () => between(strike.prng, 500, 1.5 * AWAY_MS)),
  },
  {
    name: 'long partition',
    minMs: AWAY_MS,
    maxMs: 3 * AWAY_MS,
    strike: ({ faults, simulation, prng }) => {
      const hosts = prng.shuffle(simulation.hosts.map(({ index }) => index));
      return faults.partition(hosts.slice(0, Math.floor((hosts.length - 1) / 2)));
    },
  },
  ...ambushesAt('a change of voters', (effect) => isRaftNote(effect, 'configuration-in-force')),
];

/** Hosts lose their power or their network until two are left. At the end all of them return together. */
function decline({ simulation, faults, prng }: Strike, pauseMs: () => number): Undo {
  const victims = prng.shuffle(simulation.hosts).slice(2);
  const undos: Undo[] = [];
  const powerOff = (host: Host): Undo => {
    host.powerOff();
    return () => host.powerOn();
  };
  const next = (): void => {
    const host = victims.pop();
    if (host === undefined) return;
    simulation.note(`${host.id} fails`);
    undos.push(prng.chance(0.5) ? powerOff(host) : faults.isolate(host.index));
    simulation.queue.after(pauseMs(), next);
  };
  next();
  return () => {
    victims.length = 0;
    for (const undo of undos) undo();
  };
}
