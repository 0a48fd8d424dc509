import { expect, it } from 'vitest';
import { assert } from '../../../src/base/assert.ts';
import { defaultRaftSettings as settings } from '../../../src/core/raft/settings.ts';
import { TestCluster } from './test-cluster.ts';

it('a witness that has given up its leader hears from it with the next heartbeat', () => {
  const faults = { loss: 0, doubling: 0, delayMaxMs: 1, delayed: 0, diskMaxMs: 1 };
  const cluster = new TestCluster({ seed: 1, nodes: 3, voters: 3, settings, faults });
  cluster.runFor(5000);
  const { leader } = cluster;
  const [witness, other] = cluster.nodes.filter((node) => node !== leader);
  assert(leader !== undefined && witness !== undefined && other !== undefined, 'no leader');
  cluster.input(witness, { kind: 'patience', ms: 60_000 });
  cluster.runFor(5000);
  // The request of a node that was cut off arrives late: the witness has the longer log, and campaigns.
  const term = (leader.raft?.term ?? 0) + 1;
  const message = { kind: 'pre-vote', term, lastIndex: 0, lastTerm: 0 } as const;
  cluster.input(witness, { kind: 'message', from: other.id, message });
  expect(cluster.runUntil(() => witness.raft?.leader === undefined, 1000)).toBe(true);
  const isBack = (): boolean => witness.raft?.leader === leader.id;
  expect(cluster.runUntil(isBack, 2 * settings.heartbeatMs)).toBe(true);
});
