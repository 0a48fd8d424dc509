import { describe, expect, it } from 'vitest';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const seeds = [1, 2, 3];
/** Time to detect the loss (D), a decision, and the starts. */
const OVERLAP_LIMIT_MS = 850;

function clusterOf(seed: number): Cluster {
  const resources = [frontGroup({ overlap: 'allowed' }), primitive('db', { kind: 'process' })];
  return new Cluster({ seed, nodes: 3, resources }).start();
}

describe('overlap: allowed', () => {
  it.each(seeds)('starts as soon as its node is lost (seed %i)', (seed) => {
    const cluster = clusterOf(seed);
    cluster.ownerOf('web').powerOff();
    expect(cluster.untilActive(['vip', 'web'], OVERLAP_LIMIT_MS)).toBeGreaterThan(0);
  });

  it.each(seeds)(
    'has one owner again once a node that was cut off has stopped it (seed %i)',
    (seed) => {
      const cluster = clusterOf(seed);
      const former = cluster.ownerOf('web');
      const heal = cluster.faults.isolate(former.index);
      cluster.run(2500);
      expect(cluster.ownersOf('web')).toHaveLength(1);
      expect(cluster.ownerOf('web')).not.toBe(former);
      heal();
      cluster.untilWhole(10_000);
      expect(cluster.ownersOf('web')).toHaveLength(1);
    },
  );

  it('changes nothing for other resources', () => {
    const cluster = clusterOf(4);
    cluster.ownerOf('db').powerOff();
    expect(cluster.untilActive(['db'], 2500)).toBeGreaterThan(OVERLAP_LIMIT_MS);
  });
});
