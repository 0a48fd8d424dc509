import { expect, it } from 'vitest';
import { assert } from '../../../src/base/assert.ts';
import { defaultRaftSettings as settings } from '../../../src/core/raft/settings.ts';
import { TestCluster } from './test-cluster.ts';

const seeds = Array.from({ length: 20 }, (_, at) => at + 1);

/** Five voters whose leader has just died, and whose hearts have noticed that. */
function withoutLeader(seed: number, isDiskInDoubt: boolean) {
  const faults = { loss: 0, doubling: 0, delayMaxMs: 1, delayed: 0, diskMaxMs: 1 };
  const cluster = new TestCluster({ seed, nodes: 5, voters: 5, settings, faults });
  cluster.runFor(5000);
  const { leader } = cluster;
  const [first, ...others] = cluster.nodes.filter((node) => node !== leader);
  assert(leader !== undefined && first !== undefined, 'no leader');
  cluster.input(first, { kind: 'disk-in-doubt', on: isDiskInDoubt });
  cluster.crash(leader);
  for (const node of [first, ...others])
    cluster.input(node, { kind: 'peer-silent', peer: leader.id });
  return { cluster, first, others };
}

it('a voter whose disk is in doubt leaves the election to the others', () => {
  for (const seed of seeds) {
    const { cluster, first } = withoutLeader(seed, true);
    expect(cluster.runUntil(() => cluster.leader !== undefined, 5000)).toBe(true);
    expect(cluster.leader, `seed ${seed}`).not.toBe(first);
  }
});

it('voters that have given way to a candidate that dies do not all campaign at once', () => {
  const quick = seeds.filter((seed) => {
    const { cluster, first, others } = withoutLeader(seed, false);
    const term = (first.raft?.term ?? 0) + 1;
    const message = { kind: 'pre-vote', term, lastIndex: 1000, lastTerm: term } as const;
    cluster.crash(first);
    for (const node of others) cluster.input(node, { kind: 'message', from: first.id, message });
    return cluster.runUntil(() => cluster.leader !== undefined, settings.electionMinMs / 2);
  });
  // Two random delays can still be nearly equal.
  expect(quick.length).toBeGreaterThanOrEqual(15);
});
