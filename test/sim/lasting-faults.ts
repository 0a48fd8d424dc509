import type { FaultKind } from './fault-kinds.ts';
import type { Undo } from './faults.ts';
import type { Host } from './host.ts';
import { between, forkPrng } from './random-streams.ts';
import type { Simulation } from './simulation.ts';

export const YEAR_MS: number = 365 * 86_400_000;

/** Each agent greets and ends with an error: on one host, or on all, as after a bad entry of the log. */
export const agentLoop: FaultKind = {
  name: 'agents greet and die',
  minMs: 2000,
  maxMs: 25_000,
  strike({ simulation, host, prng }) {
    const lifeMaxMs = prng.pick([0.1, 100, 2000]);
    const hosts = prng.chance(0.2) ? simulation.hosts : [host];
    return together(hosts.map((each) => each.loopAgent(() => between(prng, 0, lifeMaxMs))));
  },
};

/** The clock of the leader, or those of all hosts, as with a bad time server. */
export const clockAhead: FaultKind = {
  name: 'clock years ahead',
  minMs: 1000,
  maxMs: 25_000,
  strike({ simulation, host, prng }) {
    const hosts = prng.chance(0.3) ? simulation.hosts : [leaderOf(simulation) ?? host];
    return setAhead(hosts, between(prng, 1, 10) * YEAR_MS);
  },
};

export const lastingKinds: readonly FaultKind[] = [agentLoop, clockAhead];

/** A seed that has one of them also has its drill, after the recovery. */
export function someLastingFaults(seed: number): readonly FaultKind[] {
  const prng = forkPrng(seed, 'lasting faults');
  return lastingKinds.filter(() => prng.chance(0.1));
}

/** A host that boots meanwhile has the right time again. */
export function setAhead(hosts: readonly Host[], byMs: number): Undo {
  return together(
    hosts.map((host) => {
      const { clock } = host;
      host.stepWallClock(byMs);
      return () => {
        if (host.clock === clock) host.stepWallClock(-byMs);
      };
    }),
  );
}

export function leaderOf({ hosts }: Simulation): Host | undefined {
  return hosts.find(({ agent }) => {
    const answer = agent?.peek({ kind: 'status' });
    return answer?.kind === 'status' && answer.status.raft.role === 'leader';
  });
}

export function together(undos: readonly Undo[]): Undo {
  return () => {
    for (const undo of undos) undo();
  };
}
