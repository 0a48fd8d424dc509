import type { FaultKind } from './fault-kinds.ts';
import { blockPortBetween, type GrayFault, grayFaults, mildFaults, onAll } from './gray-faults.ts';
import { between, forkPrng } from './random-streams.ts';

/** On one host or on all. Work waits for a host only after a failure, so one of its resources often dies. */
function kindOf([name, fault]: readonly [string, GrayFault]): FaultKind {
  return {
    name: `gray: ${name}`,
    minMs: 3000,
    maxMs: 25_000,
    strike({ simulation, host, prng }) {
      const { world } = simulation;
      const running = world.running(host.index);
      if (running.length > 0 && prng.chance(0.6)) {
        const instance = prng.pick(running);
        world.onHost(host.index, between(prng, 0, 3000), () =>
          world.kill(host.index, instance, true),
        );
      }
      return prng.chance(0.15) ? onAll(simulation, fault) : fault(simulation, host);
    },
  };
}

const toNextHost: GrayFault = (simulation, host) =>
  blockPortBetween(simulation, host, simulation.host((host.index + 1) % simulation.hosts.length));

export const grayKinds: readonly FaultKind[] = Object.entries({
  ...grayFaults,
  ...mildFaults,
  'port blocked to one peer': toNextHost,
}).map(kindOf);

/** A quarter of the seeds have gray faults: in their storm, and in a drill at their end, whatever the profile. */
export function someGrayFaults(seed: number): readonly FaultKind[] {
  const prng = forkPrng(seed, 'gray faults');
  return prng.chance(0.25) ? prng.shuffle(grayKinds).slice(0, prng.integer(1, 4)) : [];
}
