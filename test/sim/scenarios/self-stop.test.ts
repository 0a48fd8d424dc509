import { describe, expect, it } from 'vitest';
import { Cluster } from '../support/cluster.ts';

const selfStopMs = 150;

function recorded(cluster: Cluster): readonly number[] {
  const members = cluster.status(cluster.leader().index)?.facts.members ?? [];
  return members.map((member) => member.selfStopMs);
}

function setSelfStop(cluster: Cluster, ms: number): void {
  cluster.configure(({ options }) => ({ options: { ...options, selfStopMs: ms } }));
}

describe('a change of self-stop', () => {
  it('shortens the next takeover, without a restart of any node or resource', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    cluster.calmly(() => {
      setSelfStop(cluster, selfStopMs);
      cluster.run(1000);
    });
    expect(recorded(cluster)).toEqual([selfStopMs, selfStopMs, selfStopMs]);
    cluster.ownerOf('vip').powerOff();
    // The rest of the lease, the new time and the margin. The network was asked for the address meanwhile.
    cluster.untilActive(['vip'], 500 + selfStopMs + 50);
  });

  it('is not recorded for a node that cannot confirm it, nor if it is longer', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const away = cluster.otherThan(cluster.leader());
    cluster.faults.isolate(away.index);
    setSelfStop(cluster, selfStopMs);
    cluster.run(2000);
    setSelfStop(cluster, 2000);
    cluster.run(2000);
    const expected = cluster.simulation.hosts.map((host) => (host === away ? 500 : selfStopMs));
    expect(recorded(cluster)).toEqual(expected);
  });

  it.each([0, 2, 5, 20])('leaves one owner if its node is cut off %i ms later', (afterMs) => {
    const cluster = new Cluster({ seed: afterMs + 1, nodes: 3 }).start();
    const owner = cluster.ownerOf('web');
    setSelfStop(cluster, selfStopMs);
    cluster.run(afterMs);
    cluster.faults.isolate(owner.index);
    cluster.run(3000);
    expect(cluster.ownersOf('web')).toHaveLength(1);
    expect(cluster.ownerOf('web')).not.toBe(owner);
    expect(cluster.limits()).toEqual([]);
  });
});
