import type { ApiRequest } from '../../../src/api/requests.ts';
import type { Host } from '../host.ts';
import { type Cluster, services } from './cluster.ts';

/** The time from a power-off of the leader, which runs the services, until they run again. */
export function leaderLossMs(cluster: Cluster): number {
  loseLeader(cluster);
  return cluster.untilActive(services, 15_000);
}

/** Switches the leader off while it runs the services. */
export function loseLeader(cluster: Cluster): void {
  const owner = cluster.ownerOf('db');
  moveLeader(cluster, owner);
  cluster.run(2000 + 137 * (cluster.simulation.seed % 7)); // At any moment between two heartbeats.
  owner.powerOff();
}

export function moveLeader(cluster: Cluster, to: Host): void {
  if (cluster.leader() === to) return;
  cluster.askAndWait(to.index, { kind: 'transfer-leadership', to: to.id, by: 'test' }, 3000);
  cluster.run(2000);
  if (cluster.leader() !== to) throw new Error(`${to.id} has not become the leader`);
}

/** The time of a linearizable read. */
export function readMs(cluster: Cluster, by: Host): number {
  const began = cluster.simulation.now;
  const answer = cluster.askAndWait(by.index, { kind: 'config' }, 3000);
  if (answer?.kind !== 'config' || !answer.isCurrent) throw new Error('the read has failed');
  return cluster.simulation.now - began;
}

export function writeMs(cluster: Cluster, by: Host): number {
  const began = cluster.simulation.now;
  const write: ApiRequest = { kind: 'cleanup', resource: undefined, node: undefined, by: 'test' };
  const answer = cluster.askAndWait(by.index, write, 3000);
  if (answer?.kind !== 'done') throw new Error('the write has failed');
  return cluster.simulation.now - began;
}
