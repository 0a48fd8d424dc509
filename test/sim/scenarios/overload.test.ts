import { expect, test } from 'vitest';
import { Cluster, statusOf } from '../support/cluster.ts';

function watched() {
  const lines: string[] = [];
  const cluster = new Cluster({ nodes: 3, trace: (line) => lines.push(line) }).start();
  const leader = cluster.leader();
  const followers = cluster.simulation.hosts.filter((host) => host !== leader);
  lines.length = 0;
  return { cluster, leader, followers, lines, term: statusOf(cluster, leader).raft.term };
}

test.each(['the leader', 'one follower', 'both followers', 'all'])(
  'six seconds without a processor for %s cause no election, and no node is behind',
  (who) => {
    const { cluster, leader, followers, lines, term } = watched();
    const hosts = {
      'the leader': [leader],
      'one follower': followers.slice(1),
      'both followers': followers,
      all: [leader, ...followers],
    }[who];
    cluster.calmly(() => {
      for (let round = 0; round < 4; round += 1) {
        for (const host of hosts) host.starveAgent(6000);
        cluster.run(6000 + 300 * round + 1);
      }
      cluster.run(3000);
    });
    expect(statusOf(cluster, leader).raft).toMatchObject({ role: 'leader', term });
    expect(lines.filter((line) => /"behind"|\bbehind\b/.test(line))).toEqual([]);
  },
);

/** The leader has a processor for a moment every two seconds, and a write is under way. */
function starvedWithOpenWrite(seconds) {
  const { cluster, leader, lines, term } = watched();
  leader.starveAgent(1900);
  cluster.run(2000);
  leader.disk.hang();
  cluster.ask(leader.index, { kind: 'cleanup', by: 'test' });
  for (let second = 0; second < seconds; second += 2) {
    leader.starveAgent(1900);
    cluster.run(2000);
  }
  return { cluster, leader, lines, term };
}

test('a write of many steps, which ends just after the load, is no fault of the disk', () => {
  const { cluster, leader, lines, term } = starvedWithOpenWrite(24);
  cluster.run(3000);
  leader.disk.repair();
  cluster.run(5000);
  expect(statusOf(cluster, leader).raft).toMatchObject({ role: 'leader', term });
  expect(lines.filter((line) => /\bbehind\b/.test(line))).toEqual([]);
});

test.each([
  [3600, 5200],
  [4000, 5500],
  [4700, 6700],
  [4700, 9000],
])('writes that wait %i and %i ms for a busy agent are no fault of the disk', (...stalls) => {
  const { cluster, leader, lines, term } = watched();
  cluster.calmly(() => {
    for (const ms of stalls) {
      leader.starveAgent(1900);
      cluster.run(2000);
      leader.disk.hang();
      cluster.ask(leader.index, { kind: 'cleanup', by: 'test' });
      cluster.run(20);
      leader.starveAgent(ms);
      leader.disk.repair();
      cluster.run(ms + 50);
    }
    cluster.run(5000);
  });
  expect(lines.filter((line) => /\bbehind\b/.test(line))).toEqual([]);
  expect(statusOf(cluster, leader).raft).toMatchObject({ role: 'leader', term });
});

test('a hanging disk is found behind a load that never ends', () => {
  const { cluster, leader } = starvedWithOpenWrite(70);
  expect(cluster.leader()).not.toBe(leader);
});

test('a leader that never gets a processor is replaced in the end', () => {
  const { cluster, leader } = watched();
  leader.starveAgent(60_000);
  cluster.run(20_000);
  expect(cluster.leader()).not.toBe(leader);
});

test('a busy leader that loses its power is replaced within a second', () => {
  const { cluster, leader } = watched();
  leader.starveAgent(5000);
  cluster.run(3000);
  leader.powerOff();
  cluster.run(1000);
  expect(cluster.leader()).not.toBe(leader);
});

test('two voters that notice the loss of their leader at the same moment do not split the vote', () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const cluster = new Cluster({ nodes: 3, seed, resources: [] });
    cluster.simulation.powerOnAll();
    cluster.run(3000);
    const leader = cluster.leader();
    const { term } = statusOf(cluster, leader).raft;
    leader.powerOff();
    cluster.run(330);
    for (const host of cluster.simulation.hosts) host.stallAgent(100);
    cluster.run(300);
    expect(statusOf(cluster, cluster.leader()).raft.term, `seed ${seed}`).toBe(term + 1);
  }
});
