import { describe, expect, it } from 'vitest';
import { resourceId } from '../../../src/model/ids.ts';
import type { Host } from '../host.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

describe.each([
  ['dead', (host: Host) => host.killHeart(8000)],
  ['stuck', (host: Host) => host.stallHeart(8000)],
])('the guard of a heart that is %s', (_, fail) => {
  it('stops the services before another node starts them', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const owner = cluster.ownerOf('web');
    fail(owner);
    cluster.run(3000);
    expect(cluster.simulation.world.running(owner.index)).toEqual([]);
    expect(cluster.ownersOf('web')).toHaveLength(1);
    cluster.untilWhole(15_000);
    expect(cluster.limits()).toEqual([]);
  });

  it.each([1, 2, 3])('resets the host if a process cannot be killed (seed %i)', (seed) => {
    const cluster = new Cluster({ nodes: 3, seed }).start();
    const owner = cluster.ownerOf('db');
    cluster.simulation.world.setUnkillable(owner.index, true);
    fail(owner);
    cluster.run(3000);
    expect([owner.powered, cluster.limits()]).toEqual([false, []]);
  });
});

it('a late agent cannot start a service in the empty gate of a stuck heart', () => {
  const cluster = new Cluster({
    seed: 2,
    nodes: 3,
    resources: [primitive('db', { kind: 'process' })],
  }).start();
  const leader = cluster.leader();
  const idle = cluster.otherThan(leader, cluster.ownerOf('db'));
  cluster.ask(leader.index, { kind: 'move', resource: resourceId('db'), to: idle.id, by: 'test' });
  const isOrdered = (): boolean =>
    leader.agent?.state?.facts().orders.some(({ node }) => node === idle.id) === true;
  cluster.simulation.runUntil(cluster.simulation.now + 1000, isOrdered);
  idle.stallHeart(8000);
  idle.stallAgent(3000);
  cluster.run(400);
  cluster.faults.isolate(idle.index);
  cluster.run(6000);
  expect(cluster.ownersOf('db')).toHaveLength(1);
});
