import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { mildFaults, onAll } from '../gray-faults.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

const slow = mildFaults['disk takes seconds'];
/** Three slow writes, the wait for the other disk, and two changes of the voters. */
const NOTICED_MS = 35_000;

function start(seed, nodes = 2) {
  const resources = [frontGroup({ overlap: 'allowed' }), primitive('db', { kind: 'process' })];
  const cluster = new Cluster({ seed, nodes, resources }).start();
  const voter = cluster.leader();
  return { cluster, voter, other: cluster.otherThan(voter) };
}

function moveTo(cluster, host) {
  for (const id of ['front', 'db']) {
    const move = { kind: 'move', resource: resourceId(id), to: host.id, by: 'test' };
    cluster.askAndWait(cluster.leader().index, move, 2000);
  }
  cluster.run(3000);
}

const slowProblems = (cluster, host) =>
  problemsOf(statusOf(cluster, host)).filter(({ code }) => code === 'slow-disk');
const votersOf = (cluster, host) => statusOf(cluster, host).raft.voters;

describe.each([1, 2, 3])('a pair whose voter has a slow disk (seed %i)', (seed) => {
  it('moves the vote, touches no service, and then recovers without that disk', () => {
    const { cluster, voter, other } = start(seed);
    moveTo(cluster, other);
    slow(cluster.simulation, voter);
    cluster.calmly(() => cluster.run(NOTICED_MS));
    for (const name of ['web', 'db', 'web']) {
      expect(cluster.simulation.world.kill(other.index, instanceId(name), true)).toBe(true);
      cluster.untilActive(['vip', 'web', 'db'], 2000);
      cluster.run(3000);
    }
    expect(votersOf(cluster, other)).toEqual([other.id]);
  });

  it('survives the loss of the slow node with all its services', () => {
    const { cluster, voter } = start(seed);
    moveTo(cluster, voter);
    slow(cluster.simulation, voter);
    cluster.calmly(() => cluster.run(NOTICED_MS));
    voter.powerOff();
    cluster.untilActive(['vip', 'web', 'db'], 3000);
  });

  it('keeps its voter if the other disk is slow too', () => {
    const { cluster, voter } = start(seed);
    const repair = onAll(cluster.simulation, slow);
    for (let second = 0; second < 120; second += 1) {
      if (second === 50) repair();
      cluster.run(1000);
      expect(votersOf(cluster, voter)).toEqual([voter.id]);
    }
  });
});

describe('status', () => {
  it('names a slow disk on each node, until it has been quick for a while', () => {
    const { cluster, voter, other } = start(1, 3);
    const repair = slow(cluster.simulation, other);
    cluster.run(NOTICED_MS);
    for (const host of [voter, other])
      expect(slowProblems(cluster, host)).toMatchObject([{ about: other.id }]);
    repair();
    cluster.run(40_000);
    expect(slowProblems(cluster, voter)).toEqual([]);
  });

  it('says that everything waits if most voters are slow', () => {
    const { cluster, voter } = start(1, 3);
    onAll(cluster.simulation, slow);
    cluster.run(NOTICED_MS);
    expect(slowProblems(cluster, voter)).toMatchObject([
      { text: expect.stringMatching(/Every recovery and every planned move waits/) },
    ]);
  });

  it('does not blame the disk for a single stall', () => {
    const { cluster, voter, other } = start(1, 3);
    other.disk.hang();
    cluster.run(4000);
    other.disk.repair();
    cluster.run(1000);
    expect(slowProblems(cluster, voter)).toEqual([]);
  });
});
