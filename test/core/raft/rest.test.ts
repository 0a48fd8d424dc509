import { expect, it } from 'vitest';
import { assert } from '../../../src/base/assert.ts';
import { defaultRaftSettings } from '../../../src/core/raft/settings.ts';
import { runChaos } from './chaos.ts';
import { calm, TestCluster } from './test-cluster.ts';
import type { TestNode } from './test-node.ts';

const settings = { ...defaultRaftSettings, heartbeatMs: 400, restMs: 800 };

/** Three voters that have been idle for a while, and whose leader has just sent its heartbeats. */
function resting(seed = 1) {
  const cluster = new TestCluster({ seed, nodes: 3, voters: 3, settings, faults: calm });
  cluster.runFor(10_000);
  const { leader } = cluster;
  const [first, second] = cluster.nodes.filter((node) => node !== leader);
  assert(leader !== undefined && first !== undefined && second !== undefined, 'no leader');
  cluster.runFor((leader.deadline() ?? 0) - cluster.now + 10);
  cluster.marks.clear();
  const cut = (node: TestNode): void => {
    cluster.cuts.add(`${leader.id}>${node.id}`).add(`${node.id}>${leader.id}`);
  };
  const nextMs = (): number => (leader.deadline() ?? 0) - cluster.now;
  return { cluster, leader, first, second, cut, nextMs };
}

it('an idle leader sends a third of the heartbeats, and no follower gives it up', () => {
  const { cluster } = resting();
  cluster.runFor(60_000);
  expect(Object.fromEntries(cluster.marks)).toEqual({ send: 50 * 4 });
});

it('sends them earlier when it is woken up anyway', () => {
  const { cluster, leader, nextMs } = resting();
  cluster.runFor(990);
  cluster.input(leader, { kind: 'wake' });
  expect(nextMs()).toBe(1200);
});

it('does not pause while a follower of an older version ignores the announcement', () => {
  const { cluster, leader, first } = resting();
  const input = cluster.input.bind(cluster);
  cluster.input = (node, it) => {
    const isOld = node === first && it.kind === 'message' && it.message.kind === 'heartbeat';
    input(node, isOld ? { ...it, message: { ...it.message, restMs: undefined } } : it);
  };
  cluster.runFor(60_000);
  expect(cluster.marks.get('send')).toBeGreaterThan(145 * 4);
  expect(cluster.marks.has('leader-silent')).toBe(false);
  expect(cluster.leader).toBe(leader);
});

it.each(['propose', 'read', 'peer-silent', 'stream-up'] as const)('%s ends the pause', (kind) => {
  const { cluster, leader, first, nextMs } = resting();
  expect(nextMs()).toBeGreaterThan(1000);
  if (kind === 'read') cluster.read(leader, 1);
  else if (kind === 'propose') cluster.input(leader, { kind, commands: ['a'] });
  else cluster.input(leader, { kind, peer: first.id });
  expect(nextMs()).toBe(settings.heartbeatMs);
});

it('a follower refuses candidates during the whole pause', () => {
  const { cluster, leader, first, second } = resting();
  cluster.runFor(1150);
  cluster.input(first, { kind: 'peer-silent', peer: leader.id });
  const term = (leader.raft?.term ?? 0) + 1;
  const message = { kind: 'pre-vote', term, lastIndex: 100, lastTerm: term } as const;
  cluster.input(second, { kind: 'message', from: first.id, message });
  expect(cluster.marks.get('vote-refused')).toBe(1);
});

it('the heart still has a dead leader replaced immediately', () => {
  const { cluster, leader, first, second } = resting();
  cluster.crash(leader);
  for (const node of [first, second]) cluster.input(node, { kind: 'peer-silent', peer: leader.id });
  expect(cluster.runUntil(() => cluster.leader !== undefined, 150)).toBe(true);
});

it('a leader that hangs is given up 2.3 s after its last heartbeat at the latest', () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const { cluster, leader, first, second, cut } = resting(seed);
    for (const node of [first, second]) cut(node);
    cluster.runFor(2300);
    expect([first.raft?.leader, second.raft?.leader]).not.toContain(leader.id);
  }
});

it('the pause does not count as silence of the quorum', () => {
  const { cluster, leader, first, second, cut } = resting();
  for (const node of [first, second]) cut(node);
  cluster.runFor(2700);
  expect(leader.raft?.role).toBe('leader');
  cluster.runFor(500);
  expect(leader.raft?.role).toBe('follower');
});

it('a witness is spared, keeps its leader, and confirms a read when the other voter has died', () => {
  const { cluster, leader, first: witness, second } = resting();
  cluster.input(witness, { kind: 'patience', ms: 4000 });
  cluster.runFor(60_000);
  expect(cluster.marks.get('send')).toBeLessThan((50 + 20) * 2);
  expect(cluster.marks.has('leader-silent')).toBe(false);
  cluster.crash(second);
  cluster.input(leader, { kind: 'peer-silent', peer: second.id });
  cluster.read(leader, 1);
  expect(cluster.runUntil(() => cluster.marks.has('leadership-confirmed'), 1250)).toBe(true);
});

it.each([0, 400, 800, 1200, 1600, 2000])(
  'asks a spared witness before it steps down, also if it learns of a death after %i ms',
  (lateMs) => {
    const { cluster, leader, first: witness, second } = resting();
    cluster.input(witness, { kind: 'patience', ms: 4000 });
    cluster.runFor(61_000);
    cluster.crash(second);
    cluster.runFor(lateMs);
    cluster.input(leader, { kind: 'peer-silent', peer: second.id });
    cluster.runFor(10_000);
    expect([cluster.leader, cluster.marks.has('stepped-down')]).toEqual([leader, false]);
  },
);

it('a cluster that rests keeps all properties of Raft under faults', () => {
  for (let seed = 1; seed <= 24; seed += 1) {
    expect(() => runChaos(seed, undefined, 'texts', { restMs: 50 }), `seed ${seed}`).not.toThrow();
  }
});
