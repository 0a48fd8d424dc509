import { describe, expect, it } from 'vitest';
import { presentSurvival } from '../../../src/api/present-survival.ts';
import { problemsOf } from '../../../src/api/problems.ts';
import { sightsOf } from '../../../src/api/view/seen-status.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Host } from '../host.ts';
import { Cluster, services, statusOf } from '../support/cluster.ts';

/** D, S, and 200 ms for commits and starts: no longer than with a third node. */
const TAKEOVER_MS = 1200;

function withWitness(seed: number): { cluster: Cluster; witness: Host } {
  const cluster = new Cluster({ seed, nodes: 3, witness: true }).start();
  return { cluster, witness: cluster.host(2) };
}

describe('two nodes and a witness', () => {
  it.each([1, 2, 3, 4])('the other node takes over when one fails (seed %i)', (seed) => {
    const { cluster } = withWitness(seed);
    const owner = cluster.ownerOf('web');
    owner.powerOff();
    cluster.untilActive(services, TAKEOVER_MS);
    expect(cluster.ownerOf('web').index).toBe(1 - owner.index);
  });

  it('nothing changes while the witness is away, nor when it returns', () => {
    const { cluster, witness } = withWitness(5);
    const isLost = (): boolean => cluster.takeover.losses > 0;
    const owner = cluster.ownerOf('web');
    witness.powerOff();
    expect(cluster.simulation.waitFor(15_000, isLost, 50)).toBe(true);
    cluster.run(20_000);
    expect(cluster.ownerOf('web')).toBe(owner);
    witness.powerOn();
    cluster.untilWhole(20_000);
    expect(cluster.ownerOf('web')).toBe(owner);
    expect(cluster.takeover.takeovers).toBe(0);
  });

  it('a restart of the witness is no loss', () => {
    const { cluster, witness } = withWitness(6);
    cluster.calmly(() => {
      witness.restart(2000);
      cluster.run(20_000);
    });
    expect(cluster.takeover.losses).toBe(0);
  });

  it('a witness does not keep the leadership', () => {
    const { cluster, witness } = withWitness(7);
    const leader = cluster.leader();
    const term = cluster.status(leader.index)?.raft.term ?? 0;
    const message = { kind: 'raft', message: { kind: 'timeout-now', term } } as const;
    witness.agent?.deliver({ kind: 'message', from: leader.id, message });
    const hasLed = (): boolean => cluster.status(witness.index)?.raft.role === 'leader';
    expect(cluster.simulation.waitFor(1000, hasLed, 1)).toBe(true);
    cluster.run(3000);
    expect(cluster.leader()).not.toBe(witness);
  });

  it.each(['runs on', 'reboots'])('a former witness that %s does not miss its leader', (what) => {
    const { cluster, witness } = withWitness(8);
    const hasLeader = (): boolean => cluster.status(witness.index)?.raft.quorate === true;
    cluster.configure(({ nodes }) => ({ nodes: { ...nodes, [witness.id]: defaultNode } }));
    if (what === 'reboots') {
      witness.powerOff();
      witness.powerOn();
    }
    expect(cluster.simulation.waitFor(2000, hasLeader)).toBe(true);
    expect(cluster.simulation.waitFor(5000, () => !hasLeader())).toBe(false);
  });
});

describe('a voter that does not hear another one', () => {
  it('still says what the cluster survives if enough votes are left', () => {
    const cluster = new Cluster({ nodes: 5 }).start();
    const one = cluster.otherThan(cluster.leader());
    cluster.faults.cutPair(one.index, cluster.otherThan(cluster.leader(), one).index);
    cluster.run(8000);
    const status = statusOf(cluster, one);
    expect(status.peers.filter(({ heard }) => !heard)).toHaveLength(1);
    expect(presentSurvival(status)?.pointsOfFailure).toEqual([]);
  });
});

describe('two nodes that reach only their witness', () => {
  it('both name the missing contact, and propose to look at the links', () => {
    const cluster = new Cluster({ nodes: 3, witness: true, sharedWitness: true }).start();
    cluster.faults.cutPair(0, 1);
    cluster.run(15_000);
    for (const index of [0, 1]) {
      const [first, ...others] = problemsOf(statusOf(cluster, cluster.host(index)));
      expect(first?.text).toContain(
        `no heartbeats from ${cluster.host(1 - index).id}, but charlie does`,
      );
      expect(first?.next).toBe('holdfast link status');
      expect(others.map(({ code }) => code)).toEqual(['unprotected']);
    }
  });

  it('restart nothing on the one that does not lead, until that is switched off', () => {
    const cluster = new Cluster({ nodes: 3, witness: true, sharedWitness: true }).start();
    cluster.faults.cutPair(0, 1);
    cluster.run(15_000);
    const leader = cluster.leader();
    const other = cluster.host(1 - leader.index);
    const service =
      ['db', 'web'].find((id) => cluster.ownerOf(id) === other) ??
      expect.fail('all run on the leader');
    expect(sightsOf(statusOf(cluster, leader)).get(other.id)).toBe('unknown');
    cluster.simulation.world.kill(other.index, instanceId(service), true);
    cluster.run(10_000);
    expect(cluster.ownersOf(service)).toEqual([]);
    other.powerOff();
    cluster.untilActive(services, 8000);
  });
});
