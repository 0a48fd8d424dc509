import { describe, expect, it, onTestFinished } from 'vitest';
import { Distances } from '../../../src/core/node/leader/distances.ts';
import { LeaderWatch } from '../../../src/core/raft/leader-watch.ts';
import { statusScreen } from '../../../src/screen/status-screen.ts';
import { replaceMethod } from '../bugs/bug.ts';
import { Cluster, type ClusterShape, services } from '../support/cluster.ts';
import { leaderLossMs, loseLeader, moveLeader, readMs, writeMs } from '../support/distances.ts';

/** Two sites are 10 ms apart, and the third one is 100 ms from both. */
const oneFar: ClusterShape = { nodes: 3, sites: { sizes: [1, 1, 1], roundTripMs: [5, 5, 95] } };

function terms(cluster: Cluster): number {
  return cluster.status(cluster.leader().index)?.raft.term ?? 0;
}

describe('a cluster over several sites', () => {
  it.each([
    [80, 1500],
    [150, 2000],
  ])('replaces its leader with one election at %i ms', (roundTripMs, limitMs) => {
    const sites = { sizes: [1, 1, 1], roundTripMs };
    const cluster = new Cluster({ seed: roundTripMs, nodes: 3, sites }).start();
    moveLeader(cluster, cluster.ownerOf('db'));
    const before = terms(cluster);
    expect(leaderLossMs(cluster)).toBeLessThan(limitMs);
    expect(terms(cluster)).toBe(before + 1);
  });

  it('splits no vote even if all voters have the same rank', () => {
    const sites = { sizes: [1, 1, 1], roundTripMs: 150 };
    onTestFinished(replaceMethod(LeaderWatch, 'setDistance', (set, [_rank, ms]) => set(0, ms)));
    const isLate = (seed: number): boolean => {
      const cluster = new Cluster({ seed, nodes: 3, sites }).start();
      loseLeader(cluster);
      cluster.run(2500);
      return cluster.ownersOf('db').length === 0;
    };
    expect([1, 2, 3, 4, 5].some(isLate)).toBe(false);
  });

  describe('with five voters, of which the first by name is the farthest', () => {
    const sites = { sizes: [1, 1, 1, 1, 1], roundTripMs: [75, 60, 60, 20, 20] };
    const successor = (seed: number): string => {
      const cluster = new Cluster({ seed, nodes: 5, sites }).start();
      leaderLossMs(cluster);
      return cluster.leader().id;
    };

    it.each([1, 2])('elects a nearer one when its leader is lost (seed %i)', (seed) => {
      expect(successor(seed)).not.toBe('alpha');
    });

    it('elects the farthest one with the deliberate bug that all voters have the same rank', () => {
      onTestFinished(replaceMethod(LeaderWatch, 'setDistance', (set, [_rank, ms]) => set(0, ms)));
      expect(successor(1)).toBe('alpha');
    });
  });

  it('tells the order of elections immediately to a voter that has rebooted', () => {
    const informed = new Set<string>();
    onTestFinished(
      replaceMethod(Distances, 'receive', (receive, [from, message, context]) => {
        if (message.succession?.length === 3) informed.add(context.self);
        receive(from, message, context);
      }),
    );
    const cluster = new Cluster({ nodes: 3, sites: { sizes: [1, 1, 1], roundTripMs: 80 } }).start();
    for (let loss = 0; loss < 4; loss += 1) {
      const owner = cluster.ownerOf('db');
      expect(leaderLossMs(cluster)).toBeLessThan(1500);
      informed.clear();
      owner.powerOn();
      cluster.run(3000);
      expect([...informed]).toContain(owner.id);
      cluster.run(3000);
    }
  });

  it('needs only one more election if the voters know different orders', () => {
    const sites = { sizes: [1, 1, 1], roundTripMs: 150 };
    onTestFinished(
      replaceMethod(Distances, 'receive', (receive, [from, message, context]) =>
        receive(from, { ...message, succession: [context.self] }, context),
      ),
    );
    for (const seed of [1, 2, 3]) {
      const cluster = new Cluster({ seed, nodes: 3, sites }).start();
      moveLeader(cluster, cluster.ownerOf('db'));
      const before = terms(cluster);
      leaderLossMs(cluster);
      expect(terms(cluster) - before).toBeLessThanOrEqual(2);
    }
  });

  it('forms at 300 ms without any setting', () => {
    const cluster = new Cluster({ nodes: 3, sites: { sizes: [1, 1, 1], roundTripMs: 300 } });
    cluster.start().calmly(() => cluster.run(5000));
  });

  it('reads in one round trip, and shows a lost site in one line', () => {
    const cluster = new Cluster({ nodes: 6, sites: { sizes: [2, 2, 2], roundTripMs: 80 } }).start();
    const { hosts } = cluster.simulation;
    for (const host of hosts) expect(readMs(cluster, host)).toBeLessThan(90);
    moveLeader(cluster, cluster.host(0));
    for (const host of hosts.slice(0, 2)) host.powerOff();
    expect(cluster.untilActive(services, 5000)).toBeLessThan(2000);
    cluster.run(2000);
    const status = cluster.status(2);
    const screen = status && statusScreen(status, { width: 80, paint: (_mood, text) => text });
    expect(screen).toMatch(/^north +0 of 2 +\d +- +-$/m);
    expect(screen).toMatch(/^south \(here\) +2 of 2 +\d +<1 ms/m);
    expect(screen).toMatch(/^west +2 of 2 +\d +80 ms/m);
  });

  it('takes no answer from a leader that was replaced without knowing it', () => {
    const cluster = new Cluster({ nodes: 5, sites: { sizes: [2, 2, 1], roundTripMs: 30 } }).start();
    moveLeader(cluster, cluster.host(0));
    cluster.faults.partition([0, 1]);
    cluster.run(50);
    expect(cluster.askAndWait(1, { kind: 'config' }, 3000)).toMatchObject({ isCurrent: false });
  });

  it('moves the leader back from a far site after five minutes', () => {
    const cluster = new Cluster(oneFar).start();
    moveLeader(cluster, cluster.host(2));
    expect(writeMs(cluster, cluster.host(0))).toBeGreaterThan(200);
    cluster.calmly(() => cluster.run(280_000));
    expect(cluster.leader().index).toBe(2);
    cluster.calmly(() => cluster.run(45_000));
    expect(writeMs(cluster, cluster.leader())).toBeLessThanOrEqual(15);
  });

  it('keeps the leader on the site that `leader-site` names', () => {
    const cluster = new Cluster({ ...oneFar, options: { leaderSite: 'west' } }).start();
    moveLeader(cluster, cluster.host(0));
    cluster.calmly(() => cluster.run(60_000));
    expect(cluster.leader().index).toBe(2);
  });
});
