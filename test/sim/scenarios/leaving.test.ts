import { describe, expect, it } from 'vitest';
import { defaultNode } from '../../../src/model/config.ts';
import type { Host } from '../host.ts';
import { Cluster, services } from '../support/cluster.ts';

/** Asks a host to leave, as a shutdown does, and waits until its program may end: then its power goes. */
function leave(cluster: Cluster, ...hosts: readonly Host[]): void {
  for (const host of hosts) {
    const answer = cluster.askAndWait(host.index, { kind: 'leave', by: 'test' }, 5000);
    expect(answer).toMatchObject({ kind: 'done' });
  }
  const areOff = cluster.simulation.waitFor(30_000, () => hosts.every((host) => !host.powered), 10);
  expect(cluster.simulation.failure).toBeUndefined();
  expect(areOff).toBe(true);
}

/** What nobody may see when nodes go in good order. */
function mishaps(cluster: Cluster, host: Host): readonly string[] {
  const answer = cluster.ask(host.index, { kind: 'events', after: 0, limit: 10_000 });
  const events = answer?.kind === 'events' ? answer.events : [];
  return events
    .map(({ what }) => what.kind)
    .filter((kind) => /lost|down|failed|forced|fence/.test(kind));
}

describe('leaving', () => {
  it('two of three voters may leave one after the other: the third goes on alone', () => {
    const cluster = new Cluster({ seed: 31, nodes: 3 }).start();
    const stays = cluster.leader();
    const others = cluster.simulation.hosts.filter((host) => host !== stays);
    for (const host of others) leave(cluster, host);
    cluster.untilActive(services, 5000);
    expect(cluster.status(stays.index)?.raft.voters).toEqual([stays.id]);
    expect(mishaps(cluster, stays)).toEqual([]);
    for (const host of others) host.powerOn();
    cluster.untilWhole(20_000);
    cluster.run(8000);
    expect(cluster.status(stays.index)?.raft.voters).toHaveLength(3);
  });

  it('a leader that leaves last but one hands over, and its vote after that', () => {
    const cluster = new Cluster({ seed: 32, nodes: 3 }).start();
    leave(cluster, cluster.otherThan(cluster.leader()));
    leave(cluster, cluster.leader());
    cluster.untilActive(services, 5000);
    expect(mishaps(cluster, cluster.leader())).toEqual([]);
  });

  it('a learner takes over the vote of a voter that leaves', () => {
    const cluster = new Cluster({ seed: 33, nodes: 4 }).start();
    const leaver = cluster.otherThan(cluster.leader());
    leave(cluster, leaver);
    cluster.run(2000);
    const { voters, learners } = cluster.status(cluster.leader().index)?.raft ?? {};
    expect(voters).toHaveLength(3);
    expect(learners).toEqual([leaver.id]);
  });

  it.each([2, 3])(
    'the only voter of %i nodes lends its vote to a node with the role learner',
    (nodes) => {
      const cluster = new Cluster({ seed: 34, nodes }).start();
      const voter = cluster.host(nodes - 1);
      const learners = cluster.simulation.hosts.filter((host) => host !== voter);
      const role = { ...defaultNode, role: 'learner' } as const;
      cluster.configure(() => ({
        nodes: Object.fromEntries(learners.map(({ id }) => [id, role])),
      }));
      const votesAlone = (): boolean => cluster.status(0)?.raft.voters.join() === voter.id;
      expect(cluster.simulation.waitFor(20_000, votesAlone, 200)).toBe(true);
      cluster.run(2000);
      leave(cluster, voter);
      cluster.run(3000);
      cluster.untilActive(services, 0);
      voter.powerOn();
      expect(cluster.simulation.waitFor(30_000, votesAlone, 200)).toBe(true);
      expect(mishaps(cluster, voter)).toEqual([]);
    },
  );

  it('does not wait for what the cluster leaves alone: it is stopped in order, and starts nowhere else', () => {
    const cluster = new Cluster({ seed: 35, nodes: 3 }).start();
    const owner = cluster.ownerOf('db');
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
    leave(cluster, owner);
    cluster.run(5000);
    expect(cluster.ownersOf('db')).toEqual([]);
    expect(mishaps(cluster, cluster.otherThan(owner))).toEqual([]);
  });

  it.each([3, 5])(
    'all %s nodes may leave simultaneously, and need one another as before',
    (nodes) => {
      const cluster = new Cluster({ seed: 34, nodes }).start();
      const voters = cluster.status(0)?.raft.voters;
      leave(cluster, ...cluster.simulation.hosts);
      for (const name of services) expect(cluster.ownersOf(name)).toEqual([]);
      // One does not come back: the others are a majority, for no vote was given away.
      for (const host of cluster.simulation.hosts.slice(1)) host.powerOn();
      cluster.untilActive(services, 15_000);
      expect(cluster.status(1)?.raft.voters).toEqual(voters);
      expect(mishaps(cluster, cluster.leader())).toEqual([]);
    },
  );
});

describe('a cluster that is stopped as a whole', () => {
  function stop(cluster: Cluster, until: 'boot' | 'start'): void {
    const leader = cluster.leader();
    const order = { kind: 'halt', on: true, until, by: 'test' } as const;
    expect(cluster.askAndWait(leader.index, order, 5000)).toMatchObject({ changed: true });
    const { hosts } = cluster.simulation;
    // What has left is switched off here: whoever follows immediately, the leader when it hears nobody any more.
    const areOff = cluster.simulation.waitFor(
      30_000,
      () => hosts.every((host) => !host.powered),
      10,
    );
    expect(areOff).toBe(true);
    expect(services.flatMap((name) => cluster.ownersOf(name))).toEqual([]);
  }

  it('runs again what it ran when its hosts are switched on, and nothing was lost or failed', () => {
    const cluster = new Cluster({ seed: 41, nodes: 3 }).start();
    stop(cluster, 'boot');
    cluster.simulation.powerOnAll();
    cluster.untilWhole(20_000);
    expect(cluster.status(0)?.facts.halt).toBeUndefined();
    expect(mishaps(cluster, cluster.leader())).toEqual([]);
  });

  it('is not started by hosts that boot, where only the order shall do it', () => {
    const cluster = new Cluster({ seed: 42, nodes: 3 }).start();
    stop(cluster, 'start');
    for (const host of cluster.simulation.hosts) host.powerOn();
    cluster.run(10_000);
    expect(services.flatMap((name) => cluster.ownersOf(name))).toEqual([]);
    expect(cluster.simulation.hosts.some((host) => !host.powered)).toBe(true);
  });
});
