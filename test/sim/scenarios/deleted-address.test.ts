import { describe, expect, it } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

describe('an address that another program deletes', () => {
  it('is restored five times without a failure, and then restarted', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const owner = cluster.ownerOf('vip');
    const failures = Array.from({ length: 6 }, () => {
      expect(cluster.simulation.world.deleteAddress(owner.index, instanceId('vip'))).toBe(true);
      cluster.run(50);
      return statusOf(cluster, owner).facts.failures.length;
    });
    expect(failures).toEqual([0, 0, 0, 0, 0, 1]);
    cluster.untilWhole(3000);
  });

  it('returns with the next renewal while no agent runs', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const owner = cluster.ownerOf('vip');
    owner.breakAgent(2000);
    cluster.simulation.world.deleteAddress(owner.index, instanceId('vip'));
    cluster.run(500);
    expect(cluster.ownersOf('vip')).toEqual([owner.index]);
  });
});
