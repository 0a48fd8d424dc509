import { describe, expect, it } from 'vitest';
import { instanceId } from '../../../src/model/ids.ts';
import type { Host } from '../host.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const services = ['a', 'b', 'c'];

describe.each([2500, 4500])('while each write takes %i ms, more than an election timeout', (ms) => {
  const recoveryMs = 15 * ms;

  function slowed(nodes: number, which: (cluster: Cluster) => readonly Host[]): Cluster {
    const resources = services.map((id) => primitive(id, { kind: 'process' }));
    const cluster = new Cluster({ nodes, resources }).start();
    for (const { disk } of which(cluster)) disk.quality = { syncMinMs: 0.8 * ms, syncMaxMs: ms };
    // The first slow write looks like a hang, so the leader hands over once.
    cluster.calmly(() => cluster.run(10 * ms));
    return cluster;
  }

  it('a failed service is recovered', () => {
    const cluster = slowed(3, ({ simulation }) => simulation.hosts);
    const { index } = cluster.ownerOf('a');
    expect(cluster.simulation.world.kill(index, instanceId('a'), false)).toBe(true);
    cluster.untilActive(services, recoveryMs);
  });

  it.each([3, 5])('%i nodes replace their leader and the owner of a service', (nodes) => {
    const cluster = slowed(nodes, ({ simulation }) => simulation.hosts);
    const leader = cluster.leader();
    if (nodes > 3 && cluster.ownerOf('a') !== leader) cluster.ownerOf('a').powerOff();
    leader.powerOff();
    expect(cluster.untilActive(services, recoveryMs)).toBeGreaterThan(ms);
  });

  it('a quick node is elected with the vote of a slow one', () => {
    const cluster = slowed(3, (it) => [it.otherThan(it.leader())]);
    cluster.leader().powerOff();
    expect(cluster.untilActive(services, recoveryMs)).toBeGreaterThan(ms);
  });
});
