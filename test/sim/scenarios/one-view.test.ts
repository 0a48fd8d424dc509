/** Cases in which a screen has claimed more than it knew, or `status` and `why` have disagreed. */
import { expect, test } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { nodeViews, runsText } from '../../../src/api/view/node-view.ts';
import { placesText, resourceView } from '../../../src/api/view/resource-view.ts';
import { seenExplanation } from '../../../src/api/view/seen-explanation.ts';
import { absentNodeWarnings } from '../../../src/cli/apply/absent-nodes.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { instanceId, primitiveOf } from '../../../src/model/ids.ts';
import { grayFaults } from '../gray-faults.ts';
import { cachesClone, frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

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

test('a new resource stays unknown after the node that could not probe it is down', () => {
  const cluster = new Cluster({ nodes: 3, resources: [] }).start();
  const leader = cluster.leader();
  const behind = cluster.otherThan(leader);
  cluster.simulation.world.start(behind.index, instanceId('found'), undefined, undefined);
  grayFaults['port blocked'](cluster.simulation, behind);
  cluster.run(15_000);
  cluster.configure(() => ({
    resources: [primitive('found', { kind: 'systemd', unit: 'found' })],
  }));
  cluster.faults.isolate(behind.index);
  cluster.run(10_000);
  expect(leader.agent.state.member(behind.id).presence).toBe('down');
  expect(shown(cluster, leader, 'found')).toEqual({ status: 'unknown', why: 'waiting' });
});

test('a disarmed cluster does not say that a new resource does not run, before all have probed it', () => {
  const cluster = new Disarmable().start();
  cluster.disarm();
  const leader = cluster.leader();
  const behind = cluster.otherThan(leader);
  grayFaults['port blocked'](cluster.simulation, behind);
  cluster.configure(({ resources }) => ({
    resources: [...resources, primitive('found', { kind: 'systemd', unit: 'found' })],
  }));
  cluster.run(3000);
  expect(problemsOf(statusOf(cluster, leader)).find(({ about }) => about === 'found').text).toBe(
    `${behind.id} cannot report whether found runs there, and a disarmed cluster does not start it`,
  );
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

test('why says that a clone runs on the asked node, although the reports of another node are old', () => {
  const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
  const host = cluster.leader();
  const planned = cluster.ask(host.index, { kind: 'why', resource: 'cache' }).explanation;
  const current = statusOf(cluster, host);
  const { id } = cluster.otherThan(host);
  const progress = current.progress.map((it) => (it.node === id ? { ...it, ageMs: 60_000 } : it));
  expect(seenExplanation({ ...current, progress }, 'cache', planned)).toMatchObject({
    state: 'running',
    statement: expect.stringMatching(`last ran on ${id}, .*; it runs on ${host.id}$`),
  });
});

test.each([
  ['a disarm', (cluster) => cluster.request({ kind: 'disarm' })],
  [
    'a maintenance',
    (cluster) =>
      cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } })),
  ],
])('a paused node that learns of %s does not show the service as running', (_, release) => {
  const cluster = new Disarmable().start();
  const owner = cluster.ownerOf('db');
  if (cluster.leader() === owner) {
    cluster.request({ kind: 'transfer-leadership', to: cluster.otherThan(owner).id });
    cluster.run(1000);
  }
  // The entries reach the node before the cut, and its agent reads them after the pause has begun.
  owner.agent.stall();
  release(cluster);
  cluster.run(600);
  cluster.faults.isolate(owner.index);
  cluster.run(1500);
  owner.agent.resume();
  cluster.run(1000);
  const db = instanceId('db');
  expect(owner.agent.state.instance(db, owner.id).outside).toBeDefined();
  expect(cluster.simulation.world.kernel(owner.index).item(db).isPaused).toBe(true);
  const status = statusOf(cluster, owner);
  expect(nodeViews(status).find((it) => it.self).runs).not.toContain('db');
  expect(shown(cluster, owner, 'db')).toEqual({ status: 'unknown', why: 'unknown' });
  const { statement } = cluster.ask(owner.index, { kind: 'why', resource: 'db' }).explanation;
  expect(statement).not.toContain(`it runs on ${owner.id}`);
});

test('status and why agree that a former clone runs, while maintenance leaves its copies alone', () => {
  const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
  cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
  cluster.run(1000);
  cluster.configure(() => ({ resources: [primitive('cache', { kind: 'process' })] }));
  cluster.run(5000);
  for (const host of cluster.simulation.hosts) {
    const { status, why } = shown(cluster, host, 'cache');
    expect([status, ['stopped', 'unknown'].includes(why)]).toEqual(['running', false]);
  }
});

test('a removed node does not say that its copies run, because it no longer watches them', () => {
  const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
  const removed = cluster.otherThan(cluster.leader());
  const connect = cluster.faults.isolate(removed.index);
  cluster.run(10_000);
  const request = { kind: 'remove-node', node: removed.id, by: 'test' };
  expect(cluster.askAndWait(cluster.leader().index, request, 5000).kind).toBe('done');
  connect();
  cluster.run(10_000);
  const status = statusOf(cluster, removed);
  expect(status.removedBy).toBeDefined();
  expect(shown(cluster, removed, 'cache')).toEqual({ status: 'unknown', why: 'unknown' });
  expect(nodeViews(status).find((it) => it.self)).toMatchObject({ runs: [], unprobed: ['cache'] });
});

test('no problem says that a service does not run while its state is unknown', () => {
  const cluster = new Cluster({ nodes: 3 }).start();
  const owner = cluster.ownerOf('db');
  const asked = cluster.otherThan(owner);
  owner.quality = { ...owner.quality, slowness: 20 };
  cluster.simulation.world.kill(owner.index, instanceId('db'), true);
  const textOf = (status) => problemsOf(status).find(({ about }) => about === 'db')?.text ?? '';
  const isDue = () => textOf(statusOf(cluster, asked)).includes('does not run yet');
  expect(cluster.simulation.waitFor(10_000, isDue, 20)).toBe(true);
  const current = statusOf(cluster, asked);
  const progress = current.progress.map((it) => ({ ...it, ageMs: 60_000 }));
  expect(textOf({ ...current, progress })).toBe(
    `db has failed, and ${owner.id} has not reported its start yet`,
  );
});

test('a node of a stopped cluster says that it has not probed a new resource', () => {
  const cluster = new Cluster({ nodes: 3 }).start();
  const host = cluster.leader();
  for (const it of cluster.simulation.hosts) it.staysOnInHalt = true;
  cluster.askAndWait(host.index, { kind: 'halt', on: true, until: 'start', by: 'test' }, 2000);
  cluster.run(5000);
  cluster.configure(({ resources }) => ({
    resources: [...resources, primitive('found', { kind: 'systemd', unit: 'found' })],
  }));
  const own = nodeViews(statusOf(cluster, host)).find((it) => it.self);
  expect(own).toMatchObject({ state: 'left', unprobed: ['found'] });
});

test('a paused node does not name the last nodes of a clone as if it ran there', () => {
  const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
  const host = cluster.leader();
  const view = { ...resourceView(statusOf(cluster, host), 'cache'), nodes: ['alpha'] };
  const paused = { ...view, promoted: ['alpha'], isPaused: true, unknownOn: { alpha: 'no-news' } };
  expect(placesText(paused, ' ')).toBe('alpha (unknown)');
});

test('the last node of a pair is not advised to end its standby, which needs a quorum', () => {
  const cluster = new Cluster({ nodes: 2, resources: [frontGroup({ overlap: 'allowed' }, true)] });
  const voter = cluster.start().leader();
  const other = cluster.otherThan(voter);
  cluster.configure(() => ({ nodes: { [other.id]: { ...defaultNode, standby: true } } }));
  cluster.run(5000);
  voter.powerOff();
  cluster.run(10_000);
  const advice = problemsOf(statusOf(cluster, other)).map(({ next }) => next);
  expect(advice).toContain('holdfast run-here front');
  expect(advice).not.toContain(`holdfast node online ${other.id}`);
});

test.each([
  [true, 'critical'],
  [false, 'warning'],
])(
  'a unit of a warm standby that is stopped in maintenance (has the address: %s)',
  (has, severity) => {
    const group = frontGroup({ overlap: 'allowed' }, true);
    const members = [group.members[0], primitive('web', { kind: 'systemd', unit: 'web' })];
    const cluster = new Cluster({ nodes: 2, resources: [{ ...group, members }] }).start();
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
    cluster.run(3000);
    const owner = cluster.ownerOf('vip');
    const { index } = has ? owner : cluster.otherThan(owner);
    const { world } = cluster.simulation;
    world.kill(index, [...world.kernel(index).things.keys()][0], true);
    cluster.run(8000);
    const [worst] = problemsOf(statusOf(cluster, owner));
    expect([worst.severity, worst.text]).toEqual([
      severity,
      expect.stringContaining('is stopped on'),
    ]);
  },
);

test('apply warns of a new unit that a node would start at its next boot', () => {
  const cluster = new Cluster({ nodes: 3 }).start();
  const host = cluster.leader();
  const { config } = cluster.askAndWait(host.index, { kind: 'config' }, 1000);
  const unit = (id, meta) => primitive(id, { kind: 'systemd', unit: id }, meta);
  const resources = [...config.resources, unit('app'), unit('proxy', { overlap: 'allowed' })];
  const warnings = () => absentNodeWarnings({ ...config, resources }, statusOf(cluster, host));
  expect(warnings()).toEqual([]);
  const off = cluster.otherThan(host);
  off.powerOff();
  cluster.run(5000);
  expect(warnings()).toEqual([
    expect.stringContaining(`app runs twice after a boot of ${off.id} if app.service is enabled`),
  ]);
});

test('a unit that was stopped by hand is never shown as running while the cluster is being disarmed', () => {
  const cluster = new Disarmable().start();
  const owner = cluster.ownerOf('db');
  const asked = cluster.otherThan(owner);
  cluster.simulation.world.systemctl(owner.index, 'stop', 'db');
  cluster.run(1000);
  const isRunning = () => resourceView(statusOf(cluster, asked), 'db').state === 'running';
  cluster.request({ kind: 'disarm' });
  expect(cluster.simulation.waitFor(3000, isRunning, 100)).toBe(false);
  cluster.simulation.world.systemctl(owner.index, 'start', 'db');
  expect(cluster.simulation.waitFor(3000, isRunning, 100)).toBe(true);
});

test('a new resource is unknown on a node that has gone away while the cluster was disarmed', () => {
  const cluster = new Disarmable().start();
  cluster.disarm();
  const leader = cluster.leader();
  const away = cluster.otherThan(leader);
  cluster.faults.isolate(away.index);
  cluster.run(10_000);
  cluster.configure(({ resources }) => ({
    resources: [...resources, primitive('found', { kind: 'systemd', unit: 'found' })],
  }));
  cluster.run(3000);
  const { unknownOn } = resourceView(statusOf(cluster, leader), 'found');
  expect(unknownOn).toEqual({ [away.id]: 'not-probed' });
});
