/** What users of other cluster managers have reported of large clusters, as drills for tests and benches. */
import { VOTERS_MAX } from '../../../src/model/quorum/survival.ts';
import type { LargeCluster } from './large-cluster.ts';

/** After its start a heart promises nothing for this long (R8). */
export const SILENCE_MS = 5500;

/** Powers off the node that runs the first service. Returns the time until the service runs again. */
export function loseOwner(cluster: LargeCluster): number {
  cluster.ownerOf(cluster.services[0] ?? '').powerOff();
  return cluster.untilActive(10_000);
}

/** Ends the leader again and again: its agent, and each fifth time its host. Returns the other nodes that were lost. */
export function killLeaders(cluster: LargeCluster, times: number): readonly string[] {
  const before = cluster.lost().length;
  const poweredOff = new Set<string>();
  for (let count = 1; count <= times; count += 1) {
    const leader = cluster.leader();
    if (count % 5 === 0) {
      poweredOff.add(leader.id);
      leader.powerOff();
    } else leader.killAgent();
    cluster.until('a new leader', 10_000, () => cluster.hasLeader, 20);
    cluster.run(300);
    if (leader.powered) continue;
    leader.powerOn();
    cluster.run(SILENCE_MS);
  }
  cluster.run(3000);
  return cluster
    .lost()
    .slice(before)
    .filter((node) => !poweredOff.has(node));
}

/** Powers off the leader and the voters after it, simultaneously. Returns the other nodes that were lost. */
export function loseVoters(cluster: LargeCluster, count: number): readonly string[] {
  // An earlier drill may have switched a voter off.
  const working = (): number => cluster.voters().filter(({ powered }) => powered).length;
  cluster.until('all voters work', 10_000, () => working() >= VOTERS_MAX);
  const before = cluster.lost().length;
  const victims = [...new Set([cluster.leader(), ...cluster.voters()])].slice(0, count);
  for (const host of victims) host.powerOff();
  cluster.run(8000);
  return cluster
    .lost()
    .slice(before)
    .filter((node) => victims.every(({ id }) => id !== node));
}

/** Adds all hosts that are no members yet within a time. Returns the number of elections until they have joined. */
export function addWorkers(cluster: LargeCluster, withinMs: number): number {
  const before = cluster.counts.elections;
  const { hosts } = cluster.simulation;
  const added = hosts.filter(({ powered }) => !powered);
  for (const host of added) {
    cluster.add(host);
    cluster.run(withinMs / added.length);
  }
  cluster.untilWhole(hosts.length, 20_000);
  return cluster.counts.elections - before;
}

/** Clients of the workers read within a tenth of a second. Returns the messages that the leader has sent meanwhile. */
export function readOnWorkers(cluster: LargeCluster, readers: number): number {
  const { simulation, counts } = cluster;
  const workers = cluster.workers().slice(0, 10);
  const { index: leader } = cluster.leader();
  const before = counts.messages[leader] ?? 0;
  let answered = 0;
  for (let reader = 0; reader < readers; reader += 1) {
    const host = workers[reader % workers.length]?.index ?? 0;
    simulation.queue.after((100 * reader) / readers, () =>
      simulation.request(host, { kind: 'config' }, (answer) => {
        if (answer.kind === 'config' && answer.isCurrent) answered += 1;
      }),
    );
  }
  cluster.until('all reads are answered', 1000, () => answered === readers, 10);
  return (counts.messages[leader] ?? 0) - before;
}
