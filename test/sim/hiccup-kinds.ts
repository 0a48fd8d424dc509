import type { Prng } from '../../src/base/prng.ts';
import type { FaultKind } from './fault-kinds.ts';
import { Faults, type Undo } from './faults.ts';
import { isTaskRun } from './features/tasks.ts';
import { together } from './lasting-faults.ts';
import { between, forkPrng } from './random-streams.ts';
import type { Simulation } from './simulation.ts';

/** The ports of a switch return within this time of each other. */
const PORTS_MS = 200;
/** Services answer again within this time after the network has returned. */
const CONTINUE_MS = 1500;

export const hiccup: FaultKind = {
  name: 'hiccup',
  minMs: 400,
  maxMs: 20_000,
  strike: ({ simulation, faults, prng }) => cutAll(simulation, faults, prng),
};

export const hiccupKinds: readonly FaultKind[] = [
  hiccup,
  {
    // Around the loss of the node, so that its return meets each step of the takeover.
    name: 'hiccup of one',
    minMs: 400,
    maxMs: 7000,
    strike: ({ faults, host }) => faults.isolate(host.index),
  },
  {
    name: 'slow starts',
    minMs: 5000,
    maxMs: 30_000,
    strike: ({ simulation: { hosts, world }, prng }) => {
      // They make resources costly for good. The drills of a seed without users expect the times of cheap ones.
      const startMs = between(prng, 200, world.findsByDefinition ? 4000 : 500);
      for (const host of hosts) host.quality = { ...host.quality, startMs };
      return () => {
        for (const host of hosts) host.quality = { ...host.quality, startMs: 0 };
      };
    },
  },
];

/** Two of five seeds have hiccups. */
export function someHiccups(seed: number): readonly FaultKind[] {
  return forkPrng(seed, 'hiccups').chance(0.4) ? hiccupKinds : [];
}

function cutAll({ hosts, queue }: Simulation, faults: Faults, prng: Prng): Undo {
  return together(
    hosts.map(({ index }) => {
      const undo = faults.isolate(index);
      const delayMs = between(prng, 0, PORTS_MS);
      return () => queue.after(delayMs, undo);
    }),
  );
}

/** In a healthy cluster, a cut between all nodes ends no process. Returns whether that held. Of two nodes one may take over, and so may a single voter. */
export function hiccupDrill(simulation: Simulation): boolean {
  const { hosts, world } = simulation;
  const answer = simulation.host(0).agent?.peek({ kind: 'status' });
  const hasOneVoter = answer?.kind === 'status' && answer.status.raft.voters.length === 1;
  if (hosts.length < 3 || hasOneVoter) return true;
  const prng = forkPrng(simulation.seed, 'hiccup drill');
  const before = hosts.flatMap(({ index }) =>
    world
      .running(index)
      .filter((instance) => !isTaskRun(instance))
      .map((instance) => ({ index, instance, thing: world.kernel(index).things.get(instance) })),
  );
  const cutMs = prng.pick([700, 2000, 8000, 30_000]);
  simulation.note(`drill: all nodes are cut off for ${cutMs} ms`);
  const undo = cutAll(simulation, new Faults(simulation), prng);
  simulation.runFor(cutMs);
  undo();
  for (const ms of [PORTS_MS + CONTINUE_MS, 10_000]) {
    if (!simulation.runFor(ms)) return false;
    const harmed = before.find(
      ({ index, instance, thing }) =>
        !world.isActive(index, instance) || world.kernel(index).things.get(instance) !== thing,
    );
    if (harmed === undefined) continue;
    const text = `${harmed.instance} does not continue on ${simulation.host(harmed.index).id} after a cut of ${cutMs} ms`;
    simulation.fail('liveness', 'hiccup', text);
  }
  return simulation.failure === undefined;
}
