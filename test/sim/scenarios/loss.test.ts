import { describe, expect, it } from 'vitest';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { TAKEOVER_LIMIT_MS } from '../run-seed.ts';
import { Cluster, services } from '../support/cluster.ts';

const seeds = [1, 2, 3];

describe('loss', () => {
  it.each([100, 500, 1000])(
    'takes over in time from a node that stops hearing the leader %i ms before the other voter',
    (gapMs) => {
      const cluster = new Cluster({ nodes: 3 }).start();
      const leader = cluster.leader();
      const owner = cluster.otherThan(leader);
      const move = {
        kind: 'move',
        resource: resourceId('front'),
        to: owner.id,
        by: 'test',
      } as const;
      cluster.askAndWait(leader.index, move, 2000);
      cluster.run(3000);
      cluster.faults.cutOneWay(leader.index, owner.index);
      cluster.run(gapMs);
      cluster.faults.deafen(owner.index);
      cluster.run(TAKEOVER_LIMIT_MS);
      expect(cluster.ownerOf('web')).not.toBe(owner);
    },
  );

  it.each(seeds)(
    'leader power-off, its services are back within the stated time (seed %i)',
    (seed) => {
      const cluster = new Cluster({ seed }).start();
      const leader = cluster.leader();
      cluster.askAndWait(
        leader.index,
        { kind: 'move', resource: resourceId('front'), to: leader.id, by: 'test' },
        2000,
      );
      cluster.run(3000);
      expect(cluster.ownerOf('web')).toBe(leader);
      leader.powerOff();
      expect(cluster.untilActive(services, TAKEOVER_LIMIT_MS)).toBeGreaterThan(500);
      expect(cluster.ownerOf('web')).not.toBe(leader);
    },
  );

  it.each(seeds)(
    'active host power-off, its services are back within the stated time (seed %i)',
    (seed) => {
      const cluster = new Cluster({ seed }).start();
      const owner = cluster.ownerOf('web');
      owner.powerOff();
      cluster.untilActive(services, TAKEOVER_LIMIT_MS);
      expect(cluster.takeover.losses).toBe(1);
    },
  );

  it.each(seeds)(
    'active host cut off on all links, it stops before others start (seed %i)',
    (seed) => {
      const cluster = new Cluster({ seed }).start();
      const owner = cluster.ownerOf('web');
      const heal = cluster.faults.isolate(owner.index);
      cluster.run(TAKEOVER_LIMIT_MS);
      expect(cluster.ownersOf('web')).toHaveLength(1);
      expect(cluster.ownerOf('web')).not.toBe(owner);
      heal();
      cluster.untilWhole(10_000);
    },
  );

  it.each(seeds)(
    'a host that is heard by nobody but hears all gives its services up (seed %i)',
    (seed) => {
      const cluster = new Cluster({ seed }).start();
      const owner = cluster.ownerOf('db');
      const heal = cluster.faults.mute(owner.index);
      cluster.run(TAKEOVER_LIMIT_MS);
      expect(cluster.ownerOf('db')).not.toBe(owner);
      heal();
      cluster.untilWhole(10_000);
    },
  );

  it('a cut between a member and the leader alone loses nobody', () => {
    const cluster = new Cluster({ seed: 4 }).start();
    const leader = cluster.leader();
    const other = cluster.otherThan(leader);
    cluster.calmly(() => {
      const heals = [
        cluster.faults.cutOneWay(leader.index, other.index),
        cluster.faults.cutOneWay(other.index, leader.index),
      ];
      cluster.run(5000);
      for (const heal of heals) heal();
      cluster.run(3000);
    });
  });

  it.each(['to', 'from', 'both'])(
    'a leader makes way if its paths to one member fail (%s)',
    (way) => {
      const cluster = new Cluster({ seed: 4 }).start();
      const leader = cluster.leader();
      const service =
        ['db', 'web'].find((id) => cluster.ownerOf(id) !== leader) ??
        expect.fail('all run on the leader');
      const owner = cluster.ownerOf(service);
      cluster.calmly(() => {
        if (way !== 'from') cluster.faults.cutOneWay(leader.index, owner.index);
        if (way !== 'to') cluster.faults.cutOneWay(owner.index, leader.index);
        cluster.run(9000);
      });
      const next = cluster.leader();
      expect([leader, owner]).not.toContain(next);
      cluster.simulation.world.kill(owner.index, instanceId(service), true);
      cluster.untilActive([service], 1000);
      cluster.run(30_000);
      expect(cluster.leader()).toBe(next);
    },
  );

  it('two nodes of five simultaneously, all services are back within the stated time', () => {
    const cluster = new Cluster({ seed: 5 }).start();
    const owner = cluster.ownerOf('web');
    const leader = cluster.leader();
    owner.powerOff();
    if (leader === owner) cluster.otherThan(owner).powerOff();
    else leader.powerOff();
    cluster.untilActive(services, TAKEOVER_LIMIT_MS);
  });

  it('all nodes simultaneously, a cold start brings everything back', () => {
    const cluster = new Cluster({ seed: 6 }).start();
    for (const host of cluster.simulation.hosts) host.powerOff();
    cluster.run(2000);
    cluster.simulation.powerOnAll();
    cluster.untilActive(services, 4000);
    cluster.untilWhole(10_000);
  });

  it('a lost node rejoins as a new incarnation and nothing moves back', () => {
    const cluster = new Cluster({ seed: 7 }).start();
    const owner = cluster.ownerOf('web');
    const before = cluster.status(owner.index)?.lease.incarnation ?? 0;
    owner.powerOff();
    cluster.untilActive(services, TAKEOVER_LIMIT_MS);
    const heir = cluster.ownerOf('web');
    owner.powerOn();
    cluster.untilWhole(10_000);
    expect(cluster.status(owner.index)?.lease.incarnation).toBeGreaterThan(before);
    expect(cluster.ownerOf('web')).toBe(heir);
  });

  it.each(seeds)(
    'a node that comes back is not lost again before it can be heard (seed %i)',
    (seed) => {
      const cluster = new Cluster({ seed }).start();
      for (const host of cluster.simulation.hosts) {
        const { losses } = cluster.takeover;
        const heal = cluster.faults.isolate(host.index);
        cluster.run(6500);
        heal();
        cluster.untilWhole(10_000);
        cluster.run(6000);
        expect(cluster.takeover.losses).toBe(losses + 1);
      }
    },
  );

  it('a frozen host loses its address to another one, and what else it ran is the stated limit', () => {
    const cluster = new Cluster({ seed: 8 }).start();
    const owner = cluster.ownerOf('web');
    owner.freeze();
    cluster.untilActive(services, 4000);
    owner.thaw();
    cluster.untilWhole(15_000);
    expect(cluster.limits().filter((limit) => limit.endsWith('violation'))).toEqual([]);
    expect(cluster.limits()).not.toContain('vip limit');
  });

  it('a minority that is cut off serves nothing', () => {
    const cluster = new Cluster({ seed: 9 }).start();
    const owner = cluster.ownerOf('db');
    const mate = cluster.otherThan(owner);
    const heal = cluster.faults.partition([owner.index, mate.index]);
    cluster.run(TAKEOVER_LIMIT_MS);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    expect([owner, mate]).not.toContain(cluster.ownerOf('db'));
    heal();
    cluster.untilWhole(10_000);
  });

  it('clocks that drift apart by all that is allowed let nobody take over too early', () => {
    const cluster = new Cluster({ seed: 10, driftMax: 0.001 }).start();
    for (const host of cluster.simulation.hosts) {
      const { simulation, faults } = cluster;
      for (const other of simulation.hosts) other.setClockRate(other === host ? 0.999 : 1.001);
      const heal = faults.isolate(host.index);
      // Longer than Dmax: a shorter silence would be taken for jitter and widen the leases that the host grants.
      cluster.run(6500);
      heal();
      cluster.untilWhole(10_000);
      cluster.run(6000);
    }
    expect(cluster.takeover.losses).toBe(5);
  });
});
