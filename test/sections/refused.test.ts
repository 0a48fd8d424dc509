import './with-counter.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import { ClusterState } from '../../src/core/store/cluster-state.ts';
import { resourceId } from '../../src/model/ids.ts';
import { refused } from '../../src/model/outcome.ts';
import { Cluster } from '../sim/support/cluster.ts';
import { counter, REST_MS } from './counter/counter.ts';

test('a leader whose own entry is refused slows down, and every node says so while it lasts', () => {
  const { apply } = counter;
  onTestFinished(() => {
    counter.apply = apply;
  });
  const indexes = new Set<number>();
  counter.apply = (state, command, entry) => {
    if (command.kind !== 'rest') return apply(state, command, entry);
    indexes.add(entry.index);
    return refused('conflict', 'no rest');
  };
  const cluster = new Cluster({ nodes: 3 }).start();
  const problems = () =>
    cluster
      .reports()
      .flatMap((report) => (report === undefined ? [] : problemsOf(report)))
      .filter(({ code }) => code === 'entries-refused');
  cluster.run(REST_MS + 20_000);
  expect(indexes.size).toBeGreaterThan(3);
  expect(indexes.size).toBeLessThan(20);
  expect(problems()).toHaveLength(3);
  expect(problems()[0]?.next).toContain('systemctl restart holdfast');
  const add = { section: 'counter', request: 'add', body: { amount: 1, secret: '' }, by: 'test' };
  expect(cluster.askAndWait(0, { kind: 'change-section', ...add }, 500)?.kind).toBe('done');
  cluster.run(5000);
  expect(problems()).toEqual([]);
});

test('the same is said of orders that the store keeps refusing', () => {
  const cluster = new Cluster({ nodes: 3 }).start();
  const { apply } = ClusterState.prototype;
  const bug = vi
    .spyOn(ClusterState.prototype, 'apply')
    .mockImplementation(function (command, index) {
      if (command.kind !== 'order') return apply.call(this, command, index);
      const orders = command.orders.map((it) => ({ ...it, incarnation: 0 }));
      return apply.call(this, { ...command, orders }, index);
    });
  onTestFinished(() => bug.mockRestore());
  cluster.askAndWait(0, { kind: 'restart', resource: resourceId('db'), by: 'test' }, 500);
  cluster.run(8000);
  expect(cluster.status(0)?.refusedEntries).toEqual(['order']);
  bug.mockRestore();
  cluster.run(2000);
  expect(cluster.status(0)?.refusedEntries).toBeUndefined();
});
