import { describe, expect, test } from 'vitest';
import type { RaftMessage } from '../../../src/core/raft/messages.ts';
import { defaultRaftSettings, type RaftSettings } from '../../../src/core/raft/settings.ts';
import { runChaos } from './chaos.ts';
import { calm, TestCluster } from './test-cluster.ts';
import type { Mutation, TestNode } from './test-node.ts';

/** More seeds by hand: HOLDFAST_RAFT_SEEDS=20000. */
const seeds = Number(process.env.HOLDFAST_RAFT_SEEDS ?? 120);

interface Group {
  readonly cluster: TestCluster;
  readonly leader: TestNode;
  readonly others: readonly [TestNode, TestNode, ...TestNode[]];
}

function group(voters: number, more: Partial<RaftSettings> = {}, mutation?: Mutation): Group {
  const settings = { ...defaultRaftSettings, ...more };
  const cluster = new TestCluster({
    seed: 1,
    nodes: voters,
    voters,
    settings,
    faults: calm,
    mutation,
  });
  cluster.runFor(3000);
  const leader = cluster.leader ?? expect.fail('no leader');
  const [first = leader, second = first, ...rest] = cluster.nodes.filter((node) => node !== leader);
  commit(cluster, 'first');
  return { cluster, leader, others: [first, second, ...rest] };
}

/** Returns whether the command was committed. */
function commit(cluster: TestCluster, command: string): boolean {
  const before = cluster.oracle.commands;
  if (cluster.leader !== undefined)
    cluster.input(cluster.leader, { kind: 'propose', commands: [command] });
  cluster.runFor(1000);
  return cluster.oracle.commands > before;
}

/** Starts a node, with new streams to the others. */
function boot(cluster: TestCluster, node: TestNode): void {
  cluster.start(node);
  for (const other of cluster.nodes) {
    if (other !== node) cluster.input(other, { kind: 'stream-up', peer: node.id });
  }
}

function conditions({ nodes }: TestCluster): readonly (string | undefined)[] {
  return nodes.map(({ raft }) => raft?.condition).filter((condition) => condition !== 'whole');
}

/** The leader neither sends nor reads the fields that older versions lack. */
const oldLeader: Mutation = {
  name: 'is of an older version while it leads',
  wrap: (inner, node) => ({
    deadline: () => inner.deadline(),
    step: (input, now) => {
      if (node.raft?.role !== 'leader') return inner.step(input, now);
      const read = input.kind === 'message' ? { ...input, message: asOld(input.message) } : input;
      return inner
        .step(read, now)
        .map((effect) =>
          effect.kind === 'send' ? { ...effect, message: asOld(effect.message) } : effect,
        );
    },
  }),
};

function asOld(message: RaftMessage): RaftMessage {
  const added = [
    'acknowledged',
    'acknowledgements',
    'repair',
    'compareAfter',
    'history',
    'previousHash',
    'outvoted',
  ];
  return Object.fromEntries(
    Object.entries(message).filter(([key]) => !added.includes(key)),
  ) as RaftMessage;
}

describe('a member with a damaged log', () => {
  test('is refilled by the leader, and then counts again', () => {
    const {
      cluster,
      others: [damaged, third],
    } = group(3);
    cluster.damage(damaged);
    boot(cluster, damaged);
    cluster.runFor(2000);
    expect(damaged.disk.condition).toBe('whole');
    expect(damaged.machine.data).toBe('["first"]');
    cluster.crash(third);
    expect(commit(cluster, 'second')).toBe(true);
  });

  test('does not elect a node that lacks a confirmed change', () => {
    const {
      cluster,
      leader,
      others: [damaged, behind],
    } = group(3);
    cluster.crash(behind);
    expect(commit(cluster, 'confirmed')).toBe(true);
    cluster.crash(leader);
    cluster.damage(damaged);
    for (const node of [damaged, behind]) boot(cluster, node);
    cluster.runFor(20_000);
    expect(cluster.leader).toBeUndefined();
    boot(cluster, leader);
    cluster.runFor(6000);
    expect(conditions(cluster)).toEqual([]);
    expect(damaged.machine.data).toBe('["first","confirmed"]');
  });

  test('counts for no commit of a leader that has no other follower', () => {
    const {
      cluster,
      others: [damaged, third],
    } = group(3);
    cluster.crash(third);
    cluster.damage(damaged);
    boot(cluster, damaged);
    expect(commit(cluster, 'second')).toBe(false);
    cluster.runFor(5000);
    expect(cluster.leader).toBeUndefined();
    expect(damaged.raft?.condition).toBe('damaged');
  });

  test('waits under a leader of an older version, which cannot count it', () => {
    const {
      cluster,
      others: [damaged, third],
    } = group(3, {}, oldLeader);
    cluster.damage(damaged);
    boot(cluster, damaged);
    expect(commit(cluster, 'with the third')).toBe(true);
    cluster.crash(third);
    expect(commit(cluster, 'without it')).toBe(false);
    expect(damaged.raft?.condition).toBe('damaged');
    expect(cluster.marks.has('peer-differs')).toBe(false);
  });

  test.each([
    [false, 'damaged'],
    [true, 'whole'],
  ])('of two voters, with repairsPairs %s, is %s in the end', (repairsPairs, condition) => {
    const { cluster, leader } = group(2, { repairsPairs });
    cluster.damage(leader);
    boot(cluster, leader);
    cluster.runFor(10_000);
    expect(leader.raft?.condition).toBe(condition);
    expect(leader.machine.data).toBe(repairsPairs ? '["first"]' : '[]');
  });

  test('breaks no property of Raft under other faults, whatever the seed', {
    timeout: 600_000,
  }, () => {
    let repairs = 0;
    for (let seed = 1; seed <= seeds; seed += 1) {
      try {
        const { marks } = runChaos(seed, undefined, seed % 5 < 2 ? 'files' : 'texts', {}, true);
        repairs += marks.get('repaired') ?? 0;
      } catch (error) {
        throw new Error(`seed ${seed}: ${error}`, { cause: error });
      }
    }
    expect(repairs).toBeGreaterThan(seeds / 2);
  });

  test('breaks one if it votes immediately', () => {
    const votes: Mutation = { name: 'votes', start: (start) => ({ ...start, condition: 'whole' }) };
    const run = (): void => {
      for (let seed = 1; seed <= seeds; seed += 1) {
        try {
          runChaos(seed, votes, 'texts', {}, true);
        } catch (error) {
          if (/leader completeness|state machine safety|one leader/.test(`${error}`)) throw error;
        }
      }
    };
    expect(run).toThrow();
  });
});

describe('a member that returns with an older disk', () => {
  function setBack(cluster: TestCluster, node: TestNode): void {
    const old = node.disk.read();
    commit(cluster, 'after the snapshot');
    cluster.crash(node);
    node.disk.replace(old);
    cluster.oracle.damaged(node.id);
  }

  test.each(['a follower', 'the leader'])('is noticed and repaired if it was %s', (role) => {
    const { cluster, leader, others } = group(3);
    const node = role === 'the leader' ? leader : others[0];
    setBack(cluster, node);
    cluster.runFor(5000);
    boot(cluster, node);
    cluster.runFor(3000);
    expect([cluster.marks.get('set-back'), cluster.marks.get('repaired')]).toEqual([1, 1]);
    expect(node.machine.data).toBe('["first","after the snapshot"]');
  });

  test('is noticed if it has led, and has lost its vote while it was away', () => {
    const { cluster, leader, others } = group(3);
    setBack(cluster, leader);
    cluster.runFor(5000);
    const configuration = { voters: others.map(({ id }) => id), learners: [leader.id] };
    cluster.input(cluster.leader ?? leader, { kind: 'change-configuration', configuration });
    cluster.runFor(1000);
    boot(cluster, leader);
    cluster.runFor(3000);
    expect([cluster.marks.get('set-back'), cluster.marks.get('repaired')]).toEqual([1, 1]);
  });

  test('is reminded by a follower while there is no leader, and does not vote', () => {
    const {
      cluster,
      leader,
      others: [node],
    } = group(3);
    setBack(cluster, node);
    cluster.crash(leader);
    boot(cluster, node);
    cluster.runFor(10_000);
    expect(node.disk.condition).toBe('damaged');
    expect(cluster.leader).toBeUndefined();
  });

  test('is not noticed if all others have restarted too', () => {
    const {
      cluster,
      others: [node],
    } = group(3);
    setBack(cluster, node);
    for (const other of cluster.nodes) cluster.crash(other);
    for (const other of cluster.nodes) boot(cluster, other);
    cluster.runFor(5000);
    expect(cluster.marks.has('set-back')).toBe(false);
  });
});

describe('a member with another history', () => {
  /** Changes a command that the node has applied, so that only the hash shows it. */
  function falsify(node: TestNode, command: string): void {
    const entry =
      node.disk.entries.find((item) => item.kind === 'command') ?? expect.fail('no command');
    node.disk.entries[entry.index - 1] = { ...entry, command };
  }

  /** Restarts nodes, each with a history of its own. The oracle would object to the entry, so a snapshot covers it. */
  function diverge(cluster: TestCluster, ...nodes: readonly TestNode[]): void {
    for (const node of nodes) {
      const { index, data } = node.machine;
      cluster.input(node, { kind: 'snapshot', index, data });
    }
    cluster.runFor(100);
    for (const node of nodes) {
      cluster.crash(node);
      falsify(node, `of ${node.id}`);
    }
    for (const node of nodes) boot(cluster, node);
  }

  test('stops, stays stopped, and is repaired from an empty log', () => {
    const {
      cluster,
      others: [node],
    } = group(3);
    diverge(cluster, node);
    cluster.runFor(2000);
    expect(conditions(cluster)).toEqual(['differs']);
    expect(node.disk.condition).toBe('differs');
    expect(commit(cluster, 'second')).toBe(true);
    expect(node.machine.data).toBe('["first"]');
    cluster.damage(node);
    boot(cluster, node);
    cluster.runFor(3000);
    expect(conditions(cluster)).toEqual([]);
  });

  test('stops also if it leads, and the others continue', () => {
    const {
      cluster,
      leader,
      others: [node],
    } = group(3);
    for (const command of ['a', 'b']) commit(cluster, command);
    diverge(cluster, node);
    cluster.input(leader, { kind: 'transfer', to: node.id });
    cluster.runFor(100);
    expect(cluster.leader).toBe(node);
    cluster.runFor(8000);
    expect(node.raft?.condition).toBe('differs');
    expect(conditions(cluster)).toEqual(['differs']);
    expect(commit(cluster, 'second')).toBe(true);
  });

  test('does not add its later entries to the history of the others when it is elected', () => {
    const { cluster, leader: node, others } = group(3);
    const { term, entries } = node.disk.read();
    for (const member of cluster.nodes) cluster.crash(member);
    const foreign = entries.map((entry) =>
      entry.kind === 'command' ? { ...entry, command: 'other' } : entry,
    );
    const later = { index: entries.length + 1, term, kind: 'command', command: 'later' } as const;
    node.disk.replace({ term, votedFor: node.id, entries: [...foreign, later] });
    for (const member of cluster.nodes) cluster.start(member);
    expect(cluster.runUntil(() => cluster.leader === node, 1000)).toBe(true);
    cluster.runFor(8000);
    expect(others.map(({ machine }) => machine.data)).toEqual(['["first"]', '["first"]']);
    expect(node.raft?.condition).toBe('differs');
  });

  test('is only disputed while no majority confirms the leader', () => {
    const {
      cluster,
      leader,
      others: [node, third],
    } = group(3);
    cluster.crash(third);
    cluster.input(leader, { kind: 'stream-up', peer: third.id });
    diverge(cluster, node);
    cluster.runFor(4000);
    expect(leader.raft?.disputed).toEqual([node.id]);
    expect(commit(cluster, 'second')).toBe(true);
    boot(cluster, third);
    cluster.runFor(2000);
    expect(node.raft?.condition).toBe('differs');
  });

  test('stops no member if all hashes differ, as after a mistake in computing them', () => {
    const { cluster } = group(3);
    diverge(cluster, ...cluster.nodes);
    cluster.runFor(20_000);
    expect(cluster.marks.has('peer-differs')).toBe(true);
    expect(conditions(cluster)).toEqual([]);
    expect(commit(cluster, 'second')).toBe(true);
  });
});
