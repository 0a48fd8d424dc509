import { describe, expect, it } from 'vitest';
import { defaultNode } from '../../../src/model/config.ts';
import { readImage } from '../disk-image.ts';
import { Cluster, services } from '../support/cluster.ts';

describe('disks', () => {
  it('a node whose disk is full carries out orders, and the others know of it', () => {
    const cluster = new Cluster({ seed: 32, nodes: 3 }).start();
    const owner = cluster.ownerOf('db');
    const other = cluster.otherThan(owner);
    owner.disk.fill();
    for (let i = 1; i <= 80; i += 1) {
      cluster.configure((config) => ({ options: { ...config.options, stickiness: i } }), other);
      cluster.run(50);
    }
    cluster.run(3000);
    for (const host of cluster.simulation.hosts) {
      const member = cluster
        .status(host.index)
        ?.facts.members.find(({ node }) => node === owner.id);
      expect(member?.diskTrouble).toContain('no space left');
    }
    const standby = { ...defaultNode, standby: true };
    cluster.configure((config) => ({ nodes: { ...config.nodes, [owner.id]: standby } }), other);
    cluster.run(3000);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    expect(cluster.ownerOf('db')).not.toBe(owner);
    owner.disk.repair();
    cluster.run(12_000);
    const [member] = (cluster.status(other.index)?.facts.members ?? []).filter(
      ({ node }) => node === owner.id,
    );
    expect(member).toMatchObject({ presence: 'joined', diskTrouble: undefined });
  });

  it('the vote of a node whose disk is full goes to a spare node, so that one more may fail', () => {
    const cluster = new Cluster({ seed: 33, nodes: 4 }).start();
    const voters = (): readonly string[] =>
      cluster.status(cluster.leader().index)?.raft.voters ?? [];
    const [full, next] = cluster.simulation.hosts.filter(
      (host) => voters().includes(host.id) && host !== cluster.leader(),
    );
    if (full === undefined || next === undefined) throw new Error('no voters');
    full.disk.fill(); // Noticed with the next write.
    cluster.configure((config) => ({ options: { ...config.options, stickiness: 2 } }));
    cluster.run(15_000);
    expect(voters()).toHaveLength(3);
    expect(voters()).not.toContain(full.id);
    next.powerOff();
    cluster.untilActive(services, 5000);
  });

  it('a node that was set back to an older state comes back by itself, under the same leader', () => {
    // The checkers of the log object to a disk that loses what it had.
    const cluster = new Cluster({ seed: 31, nodes: 3, twoHistories: true }).start();
    const leader = cluster.leader();
    const host = cluster.otherThan(leader);
    host.powerOff();
    cluster.run(3000);
    const old = readImage(host.disk.image);
    host.powerOn();
    cluster.untilWhole(10_000);
    for (let i = 1; i <= 8; i += 1) {
      cluster.configure((config) => ({ options: { ...config.options, stickiness: i } }));
    }
    host.powerOff();
    cluster.run(3000);
    host.disk.image = { ...old, entries: [...old.entries] };
    host.powerOn();
    cluster.untilWhole(10_000);
    expect(cluster.leader()).toBe(leader);
  });
});
