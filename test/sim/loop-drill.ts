import { instanceId } from '../../src/model/ids.ts';
import { together } from './lasting-faults.ts';
import { between, forkPrng } from './random-streams.ts';
import type { Simulation } from './simulation.ts';

/** Longer than `agent-grace` and the loss of a node together. */
const LOOP_MS = 15_000;
const db = instanceId('db');

/**
 * In a healthy cluster whose agents have worked for 10 s. Agents that greet and die on all nodes stop nothing. On one node they
 * lose their resources, if the others have a quorum. Returns whether that held.
 */
export function loopDrill(simulation: Simulation): boolean {
  const { hosts, world } = simulation;
  const prng = forkPrng(simulation.seed, 'loop drill');
  const [index] = world.activeOn(db);
  if (index === undefined) return true;
  const answer = simulation.host(index).agent?.peek({ kind: 'status' });
  const voters = answer?.kind === 'status' ? answer.status.raft.voters : [];
  const isEverywhere = voters.length < 3 || prng.chance(0.5);
  const looping = isEverywhere ? hosts : [simulation.host(index)];
  const repair = together(looping.map((host) => host.loopAgent(() => between(prng, 0, 20))));
  const hasStopped = simulation.waitFor(LOOP_MS, () => !world.activeOn(db).includes(index), 20);
  repair();
  if (simulation.failure === undefined && hasStopped === isEverywhere) {
    const text = isEverywhere
      ? 'db has stopped, although no node could take over'
      : `db still runs on a node that has had no working agent for ${LOOP_MS} ms`;
    simulation.fail('liveness', 'crash-loop', text);
  }
  return simulation.failure === undefined;
}
