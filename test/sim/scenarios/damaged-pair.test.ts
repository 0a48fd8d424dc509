import { expect, test } from 'vitest';
import { emptyImage } from '../disk-image.ts';
import { overrideDamagedPeer } from '../operator.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

test('after a boot of a pair with one damaged log, the advice of status brings both nodes back', () => {
  const cluster = new Cluster({ nodes: 2, protection: 'pair' }).start();
  const { simulation } = cluster;
  const whole = cluster.leader();
  const damaged = cluster.otherThan(whole);
  for (const host of simulation.hosts) host.powerOff();
  damaged.logFiles.damage(emptyImage());
  simulation.powerOnAll();
  cluster.run(30_000);
  expect(statusOf(cluster, whole).raft.quorate).toBe(false);
  overrideDamagedPeer(simulation);
  cluster.run(5000);
  damaged.powerOn();
  cluster.untilWhole(30_000);
});
