/** Cases in which a screen has claimed more than it knew, or `status` and `why` have disagreed. */
import { expect, test } from 'vitest';
import { nodeViews, runsText } from '../../../src/api/view/node-view.ts';
import { resourceView } from '../../../src/api/view/resource-view.ts';
import { instanceId, primitiveOf } from '../../../src/model/ids.ts';
import { grayFaults } from '../gray-faults.ts';
import { cachesClone, primitive } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

const shown = (cluster, host, resource) => ({
  status: resourceView(statusOf(cluster, host), resource).state,
  why: cluster.ask(host.index, { kind: 'why', resource }).explanation.state,
});

test('a new resource is unknown, and not stopped, until every node has probed it', () => {
  const cluster = new Cluster({ nodes: 3, resources: [] }).start();
  const leader = cluster.leader();
  const behind = cluster.otherThan(leader);
  cluster.simulation.world.start(behind.index, instanceId('found'), undefined, undefined);
  const repair = grayFaults['port blocked'](cluster.simulation, behind);
  cluster.run(15_000);
  cluster.configure(() => ({
    resources: [primitive('found', { kind: 'systemd', unit: 'found' })],
  }));
  cluster.run(3000);
  expect(resourceView(statusOf(cluster, leader), 'found')).toMatchObject({
    state: 'unknown',
    unknownOn: { [behind.id]: 'not-probed' },
  });
  repair();
  cluster.run(30_000);
  expect(shown(cluster, leader, 'found')).toEqual({ status: 'running', why: 'running' });
});

test('the row of a node says when it has not probed everything', () => {
  const cluster = new Cluster({ nodes: 3 }).start();
  const { id } = cluster.ownerOf('db');
  const newcomers = [{ node: id, resources: ['found'] }];
  const row = nodeViews({ ...statusOf(cluster, cluster.leader()), newcomers }).find(
    ({ node }) => node === id,
  );
  expect(runsText(row, ' ', '-')).toMatch(/db.* \(not all probed\)$/);
});

test('status and why agree on a node without a quorum', () => {
  const resources = [
    cachesClone(),
    primitive('db', { kind: 'process' }),
    primitive('off', { kind: 'process' }, { targetRole: 'stopped' }),
  ];
  const cluster = new Cluster({ nodes: 3, resources }).start();
  const alone = cluster.otherThan(cluster.ownerOf('db'));
  cluster.faults.isolate(alone.index);
  cluster.run(10_000);
  expect(['cache', 'db', 'off'].map((it) => shown(cluster, alone, it))).toEqual(
    ['running', 'unknown', 'stopped'].map((it) => ({ status: it, why: it })),
  );
});

test('a clone runs while one of its copies is stopped by hand', () => {
  const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
  const host = cluster.leader();
  const { things } = cluster.simulation.world.kernel(host.index);
  const copy = things.values().find((it) => primitiveOf(it.instance) === 'cache');
  copy.isStoppedByHand = true;
  host.agent.deliver({ kind: 'ended', instance: copy.instance, detail: '', certain: false });
  cluster.run(1000);
  const { state, nodes } = resourceView(statusOf(cluster, host), 'cache');
  expect([state, nodes.length, nodes.includes(host.id)]).toEqual(['running', 2, false]);
});

test('a node that has left does not leave out of its row what it has released', () => {
  const cluster = new Cluster({ nodes: 3 }).start();
  const status = statusOf(cluster, cluster.ownerOf('db'));
  const { self, facts } = status;
  const members = facts.members.map((it) => (it.node === self ? { ...it, presence: 'left' } : it));
  const runs = facts.runs.map((it) => ({ ...it, custody: 'released' }));
  const own = { instances: [], orders: [] };
  const row = nodeViews({ ...status, own, facts: { ...facts, members, runs } }).find(
    (it) => it.self,
  );
  expect(row.unprobed).toContain('db');
});
