import { describe, expect, it } from 'vitest';
import { sightsOf } from '../../../src/api/view/seen-status.ts';
import { type ClusterConfig, defaultNode, defaultOptions } from '../../../src/model/config.ts';
import type { Host } from '../host.ts';
import { Cluster, services, statusOf } from '../support/cluster.ts';

/** Asks that a node vote no more, or again. */
function setRole(
  cluster: Cluster,
  by: Host,
  node: Host,
  role: 'learner' | 'auto',
): string | undefined {
  const change = ({ nodes }: ClusterConfig): Partial<ClusterConfig> => ({
    nodes: { ...nodes, [node.id]: { ...defaultNode, role } },
  });
  return cluster.configure(change, by)?.kind;
}

/** Three nodes of which one has just lost its vote. */
function twoVoters(): { cluster: Cluster; leader: Host; voter: Host; third: Host } {
  const cluster = new Cluster({ seed: 24, nodes: 3 }).start();
  const leader = cluster.leader();
  const third = cluster.otherThan(leader);
  const voter = cluster.otherThan(leader, third);
  expect(setRole(cluster, leader, third, 'learner')).toBe('done');
  cluster.run(3000);
  return { cluster, leader, voter, third };
}

/** Of two voters one has left, and still has its vote. */
function leaverWithVote() {
  const cluster = new Cluster({ seed: 24, nodes: 3 }).start();
  const leader = cluster.leader();
  const leaver = cluster.otherThan(leader);
  const third = cluster.otherThan(leader, leaver);
  const voters = (): readonly string[] => statusOf(cluster, leader).raft.voters;
  // The next change of the voters has to wait until the grants of this one have ended.
  expect(setRole(cluster, leader, third, 'learner')).toBe('done');
  expect(cluster.simulation.waitFor(8000, () => voters().length === 2, 1)).toBe(true);
  cluster.ask(leaver.index, { kind: 'leave', by: 'test' });
  const hasLeft = (): boolean =>
    statusOf(cluster, leader).facts.members.some(({ presence }) => presence === 'left');
  expect(cluster.simulation.waitFor(5000, hasLeft, 1)).toBe(true);
  expect(voters()).toContain(leaver.id);
  const removal = {
    kind: 'remove-node',
    node: leaver.id,
    newDatagramSecret: undefined,
    by: 'test',
  } as const;
  return { cluster, leader, leaver, removal };
}

describe('voters', () => {
  it('a voter that becomes a learner and a voter again touches no service', () => {
    const cluster = new Cluster({ seed: 21 }).start();
    const node = cluster.otherThan(cluster.leader());
    cluster.calmly(() => {
      for (const role of ['learner', 'auto'] as const) {
        expect(setRole(cluster, cluster.leader(), node, role)).toBe('done');
        cluster.run(8000);
        const voters = cluster.status(cluster.leader().index)?.raft.voters ?? [];
        expect(voters.includes(node.id)).toBe(role === 'auto');
      }
      cluster.untilWhole(10_000);
    });
  });

  it('a voter set that changes while a former voter is cut off lets nothing run twice', () => {
    const cluster = new Cluster({ seed: 22 }).start();
    const owner = cluster.ownerOf('db');
    const leader = cluster.leader();
    const mate = cluster.otherThan(owner, leader);
    const heal = cluster.faults.partition([owner.index, mate.index]);
    cluster.run(3000);
    const present = cluster.leader();
    expect(setRole(cluster, present, mate, 'learner')).toBe('done');
    cluster.run(8000);
    expect(cluster.status(present.index)?.raft.voters).not.toContain(mate.id);
    heal();
    cluster.untilWhole(15_000);
    expect(cluster.ownersOf('db')).toHaveLength(1);
  });

  it('a voter removed from the set with its services elsewhere leaves them alone', () => {
    const cluster = new Cluster({ seed: 23, nodes: 3 }).start();
    const node = cluster.otherThan(cluster.leader());
    expect(setRole(cluster, cluster.leader(), node, 'learner')).toBe('done');
    cluster.run(8000);
    node.powerOff();
    cluster.untilActive(services, 2500);
    node.powerOn();
    cluster.untilWhole(15_000);
  });

  it('a node that has left is not removed while the others need its vote', () => {
    const { cluster, leader, removal } = leaverWithVote();
    const early = cluster.askAndWait(leader.index, removal, 2000);
    cluster.run(10_000);
    expect(statusOf(cluster, leader).raft.quorate).toBe(true);
    expect(early).toMatchObject({ kind: 'error', code: 'unavailable' });
    expect(cluster.askAndWait(leader.index, removal, 2000)?.kind).toBe('done');
    cluster.calmly(() => cluster.run(10_000));
  });

  it('such a node is not removed while it is silent either, because its return would commit that', () => {
    const { cluster, leader, leaver, removal } = leaverWithVote();
    leaver.powerOff();
    cluster.run(700);
    const answer = cluster.askAndWait(leader.index, removal, 2000);
    expect(answer).toMatchObject({ kind: 'error', code: 'unavailable' });
    cluster.run(5000);
    leaver.powerOn();
    cluster.run(15_000);
    expect(statusOf(cluster, leader).raft.quorate).toBe(true);
  });

  it('a third node does not know what two voters run of which one does not hear the other', () => {
    const { cluster, leader, voter, third } = twoVoters();
    cluster.faults.cutOneWay(voter.index, leader.index);
    cluster.run(2600);
    const sights = sightsOf(statusOf(cluster, third));
    expect([sights.get(leader.id), sights.get(voter.id)]).toEqual(['unknown', 'unknown']);
  });

  it('one of two voters does not know what a node runs that only the other one hears', () => {
    const { cluster, voter, third } = twoVoters();
    cluster.faults.cutOneWay(third.index, voter.index);
    cluster.run(3000);
    expect(statusOf(cluster, third).lease.standing).toBe(false);
    expect(sightsOf(statusOf(cluster, voter)).get(third.id)).toBe('unknown');
  });

  it('a learner whose heart has restarted does not doubt another one before its first slow heartbeat', () => {
    const cluster = new Cluster({ seed: 24, nodes: 3 }).start();
    const leader = cluster.leader();
    const one = cluster.otherThan(leader);
    const other = cluster.otherThan(leader, one);
    for (const host of [one, other]) expect(setRole(cluster, leader, host, 'learner')).toBe('done');
    cluster.run(10_000);
    const isDoubted = (): boolean => {
      const peer = cluster.status(one.index)?.peers.find(({ node }) => node === other.id);
      return peer?.heard === true && (!peer.agent || peer.isOutside === true);
    };
    for (let round = 0; round < 3; round += 1) {
      one.killHeart(50);
      expect(cluster.simulation.waitFor(9000, isDoubted, 50)).toBe(false);
    }
  });

  it('a node that hears only one of two voters is declared lost, because it cannot have a lease', () => {
    const cluster = new Cluster({ seed: 24, nodes: 3 }).start();
    const node = cluster.ownerOf('db');
    expect(setRole(cluster, cluster.leader(), node, 'learner')).toBe('done');
    cluster.run(3000);
    const leader = cluster.leader();
    expect(cluster.status(leader.index)?.raft.voters).toHaveLength(2);
    const heal = cluster.faults.cutOneWay(leader.index, node.index);
    cluster.run(1000);
    expect(cluster.ownersOf('db')).not.toContain(node.index);
    cluster.run(1600);
    expect(sightsOf(statusOf(cluster, leader)).get(node.id)).toBe('unknown');
    cluster.untilActive(services, defaultOptions.detectMaxMs - 600);
    heal();
    cluster.untilWhole(15_000);
  });
});
