import { describe, expect, it } from 'vitest';
import { STEADY_MS } from '../../../src/core/node/leader/troubles.ts';
import { AWAY_MS } from '../../../src/core/node/leader/voter-choice.ts';
import type { Rule } from '../../../src/model/config.ts';
import { instanceId, type NodeId, resourceId } from '../../../src/model/ids.ts';
import { BEHIND_LEVEL } from '../../../src/model/levels.ts';
import { blockPortBetween, grayFaults, mildFaults, onAll } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import { frontGroup, hostNames, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape, statusOf } from '../support/cluster.ts';
import { LargeCluster } from '../support/large-cluster.ts';

/** From a fault until the log has the mark. */
const MARK_MS = 6000;

const db = resourceId('db');
const faults = Object.entries(grayFaults).filter(([name]) => name !== 'agent restarts');

/** `db` runs on the first host, and the others follow in their order. */
function start(shape: ClusterShape): Cluster {
  const rules = hostNames.slice(0, shape.nodes ?? 5).map((node, at): Rule => {
    return { kind: 'location', id: `on-${node}`, resource: db, node, score: 100 - 10 * at };
  });
  return new Cluster({
    resources: [primitive('db', { kind: 'process' })],
    rules,
    ...shape,
  }).start();
}

function lead(cluster: Cluster, host: Host): void {
  cluster.askAndWait(host.index, { kind: 'transfer-leadership', to: host.id, by: 'test' }, 2000);
  cluster.run(3000);
  expect(cluster.leader()).toBe(host);
}

function markedOf(cluster: Cluster, asked: Host): readonly NodeId[] {
  const { members } = statusOf(cluster, asked).facts;
  return members.filter(({ behind }) => behind !== undefined).map(({ node }) => node);
}

function countOf(cluster: Cluster, kind: string): number {
  const answer = cluster.ask(cluster.leader().index, { kind: 'events', after: 0, limit: 10_000 });
  return answer?.kind === 'events'
    ? answer.events.filter(({ what }) => what.kind === kind).length
    : -1;
}

describe('an idle node that is behind', () => {
  it.each(faults)('gets no failover and loses its vote first: %s', (_name, fault) => {
    const cluster = start({ seed: 531 });
    const [owner, gray, next, leader] = [0, 1, 2, 3].map((at) => cluster.host(at)) as [
      Host,
      Host,
      Host,
      Host,
    ];
    lead(cluster, leader);
    const repair = fault(cluster.simulation, gray);
    cluster.run(MARK_MS);
    expect(markedOf(cluster, leader)).toEqual([gray.id]);
    const move = { kind: 'move', resource: db, to: gray.id, by: 'test', dryRun: false } as const;
    expect(cluster.askAndWait(leader.index, move, 1000)).toMatchObject({
      code: 'unsafe',
      message: expect.stringContaining(`${gray.id} is behind`),
    });
    owner.powerOff();
    expect(cluster.untilActive(['db'], 5000)).toBeLessThan(1500);
    expect(cluster.ownerOf('db')).toBe(next);
    cluster.run(AWAY_MS + 3000);
    const healthy = cluster.simulation.hosts.slice(2).map(({ id }) => id);
    expect(statusOf(cluster, leader).raft.voters.toSorted()).toEqual(healthy.toSorted());
    repair();
    owner.powerOn();
    cluster.untilWhole(30_000);
    cluster.run(STEADY_MS + 5000);
    expect(markedOf(cluster, leader)).toEqual([]);
    expect(statusOf(cluster, leader).raft.voters).toHaveLength(5);
  });

  it.each(faults)('does not delay the election when the leader fails: %s', (_name, fault) => {
    const cluster = start({ seed: 541 });
    const leader = cluster.host(0);
    const gray = cluster.host(1);
    lead(cluster, leader);
    fault(cluster.simulation, gray);
    cluster.run(MARK_MS);
    leader.powerOff();
    expect(cluster.untilActive(['db'], 5000)).toBeLessThan(1500);
    expect(cluster.ownerOf('db')).toBe(cluster.host(2));
  });

  it('gives its vote to a learner, so that the cluster still survives a failure', () => {
    const cluster = start({ seed: 532, nodes: 4 });
    const owner = cluster.host(0);
    const gray = cluster.host(1);
    const leader = cluster.host(2);
    lead(cluster, leader);
    grayFaults['port blocked'](cluster.simulation, gray);
    cluster.calmly(() => cluster.run(MARK_MS + 2000));
    expect(statusOf(cluster, leader).raft.voters).not.toContain(gray.id);
    owner.powerOff();
    expect(cluster.untilActive(['db'], 5000)).toBeLessThan(1500);
  });

  it('is marked in a pair too, and gets a resource without another node as soon as it works', () => {
    const cluster = start({ seed: 533, nodes: 2 });
    const voter = cluster.host(0);
    const learner = cluster.host(1);
    const repair = grayFaults['disk hangs'](cluster.simulation, learner);
    cluster.calmly(() => cluster.run(MARK_MS));
    expect(markedOf(cluster, voter)).toEqual([learner.id]);
    const ban: Rule = { kind: 'only', id: 'only', resource: db, nodes: [learner.id] };
    cluster.configure(() => ({ rules: [ban] }));
    cluster.run(3000);
    expect(statusOf(cluster, voter).facts.orders).toEqual([]);
    repair();
    expect(cluster.untilActive(['db'], STEADY_MS)).toBeLessThan(3000);
  });

  it('continues alone in a pair although it has the mark', () => {
    const resources = [frontGroup({ overlap: 'allowed' })];
    const cluster = new Cluster({ seed: 542, nodes: 2, resources }).start();
    const voter = cluster.host(0);
    const learner = cluster.host(1);
    const repair = grayFaults['port blocked'](cluster.simulation, learner);
    cluster.run(MARK_MS);
    // The learner has its own mark only if it has got the log since.
    repair();
    cluster.run(3000);
    expect(markedOf(cluster, learner)).toEqual([learner.id]);
    voter.powerOff();
    expect(cluster.untilActive(['web'], 5000)).toBeLessThan(1000);
  });

  it('loses the mark with a cleanup, but only when it works', () => {
    const cluster = start({ seed: 543, nodes: 3 });
    const leader = cluster.host(0);
    const gray = cluster.host(1);
    lead(cluster, leader);
    const repair = grayFaults['disk hangs'](cluster.simulation, gray);
    cluster.run(MARK_MS);
    const cleanup = { kind: 'cleanup', resource: undefined, node: gray.id, by: 'test' } as const;
    cluster.askAndWait(leader.index, cleanup, 1000);
    cluster.run(1000);
    expect(countOf(cluster, 'node-caught-up')).toBe(0);
    repair();
    cluster.run(2000);
    expect(markedOf(cluster, leader)).toEqual([]);
  });

  it('with a disk that stalls again and again is not marked again and again', () => {
    const cluster = start({ seed: 534, nodes: 3 });
    lead(cluster, cluster.host(0));
    cluster.calmly(() => {
      for (let round = 0; round < 8; round += 1) {
        const repair = grayFaults['disk hangs'](cluster.simulation, cluster.host(1));
        cluster.run(12_000);
        repair();
        cluster.run(15_000);
      }
    });
    expect(countOf(cluster, 'node-behind')).toBe(2);
  });

  it('is not marked while an older version may have to read the log', () => {
    const cluster = start({ seed: 535, nodes: 3, level: BEHIND_LEVEL - 1 });
    lead(cluster, cluster.host(0));
    grayFaults['disk hangs'](cluster.simulation, cluster.host(1));
    cluster.run(2 * MARK_MS);
    expect(markedOf(cluster, cluster.host(0))).toEqual([]);
  });
});

describe('a node that is behind and runs a service', () => {
  it.each(['disk hangs', 'port blocked'] as const)('keeps it while the votes move: %s', (name) => {
    const cluster = start({ seed: 544 });
    const gray = cluster.host(0);
    const leader = cluster.host(1);
    lead(cluster, leader);
    cluster.calmly(() => {
      const repair = grayFaults[name](cluster.simulation, gray);
      cluster.run(MARK_MS + AWAY_MS + 5000);
      expect(statusOf(cluster, leader).raft.voters).toHaveLength(3);
      repair();
      cluster.run(STEADY_MS + 10_000);
    });
    expect(statusOf(cluster, leader).raft.voters).toHaveLength(5);
  });
});

describe('in a large cluster', () => {
  it('a worker that only the leader cannot reach gets its service restarted', () => {
    const cluster = new LargeCluster({ nodes: 18, standby: 7 });
    cluster.start();
    cluster.run(6000);
    const [index = -1] = cluster.simulation.world.activeOn(instanceId('db0'));
    const worker = cluster.simulation.host(index);
    blockPortBetween(cluster.simulation, worker, cluster.leader());
    cluster.run(1000);
    cluster.simulation.world.kill(index, instanceId('db0'), true);
    cluster.untilActive(6000);
    expect(cluster.simulation.world.activeOn(instanceId('db0'))).toEqual([index]);
  });
});

describe('a leader that cannot do its work', () => {
  it.each(faults)('is replaced, and the next one marks it: %s', (_name, fault) => {
    const cluster = start({ seed: 536, nodes: 3 });
    const owner = cluster.host(0);
    const gray = cluster.host(1);
    lead(cluster, gray);
    fault(cluster.simulation, gray);
    cluster.run(MARK_MS);
    expect([owner.id, cluster.host(2).id]).toContain(statusOf(cluster, owner).raft.leader);
    cluster.run(3000);
    expect(markedOf(cluster, owner)).toEqual([gray.id]);
    expect(cluster.ownerOf('db')).toBe(owner);
  });

  it('is replaced if a large change for it is lost, and the change is made', () => {
    const cluster = start({ seed: 537, nodes: 3 });
    const asked = cluster.host(0);
    const gray = cluster.host(1);
    lead(cluster, gray);
    grayFaults['large packets lost'](cluster.simulation, gray);
    const more = ['a', 'b', 'c', 'd', 'e'].map((name) => primitive(name, { kind: 'process' }));
    const { configVersion } = statusOf(cluster, asked);
    cluster.configure(({ resources }) => ({ resources: [...resources, ...more] }), asked);
    cluster.untilActive(['a', 'e'], 10_000);
    expect(statusOf(cluster, asked).configVersion).toBeGreaterThan(configVersion);
  });

  it.each([3, 5])('makes way if only it cannot feed a member, of %i', (nodes) => {
    const cluster = start({ seed: 538, nodes });
    const owner = cluster.host(0);
    const leader = cluster.host(1);
    lead(cluster, leader);
    blockPortBetween(cluster.simulation, owner, leader);
    cluster.calmly(() => cluster.run(30_000));
    expect([owner, leader]).not.toContain(cluster.leader());
    expect(countOf(cluster, 'node-behind')).toBe(0);
  });

  it('stays if no voter reaches the member', () => {
    const cluster = start({ seed: 539, nodes: 3 });
    const one = cluster.host(0);
    const other = cluster.host(1);
    const third = cluster.host(2);
    const before = countOf(cluster, 'leader-elected');
    blockPortBetween(cluster.simulation, one, other);
    blockPortBetween(cluster.simulation, one, third);
    cluster.calmly(() => cluster.run(60_000));
    expect(countOf(cluster, 'leader-elected') - before).toBeLessThanOrEqual(1);
  });
});

describe('a fault of all nodes', () => {
  const shared = [
    ...faults.filter(([name]) => name !== 'write errors'),
    ['slow disks', mildFaults['disk takes seconds']] as const,
  ];
  it.each(shared)('marks none of them: %s', (_name, fault) => {
    const cluster = start({ seed: 540 });
    cluster.calmly(() => {
      const repair = onAll(cluster.simulation, fault);
      cluster.run(30_000);
      repair();
      cluster.run(15_000);
    });
    expect(countOf(cluster, 'node-behind')).toBe(0);
  });
});
