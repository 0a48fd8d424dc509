/** The rules of docs/dev/model/maintenance.md. What keeps its lease is in lease-kills.test.ts. */

import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { claimProtocol, pendingReleases } from '../../../src/model/lease/released.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { grayFaults } from '../gray-faults.ts';
import { goodAgents } from '../operation-script.ts';
import { frontGroup } from '../sample-cluster.ts';
import { services, statusOf } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

function maintain(cluster, maintenance, names?) {
  const meant = (it) => (names.includes(it.id) ? { ...it, meta: { ...it.meta, maintenance } } : it);
  const answer = cluster.configure(({ options, resources }) =>
    names ? { resources: resources.map(meant) } : { options: { ...options, maintenance } },
  );
  expect(answer.kind).toBe('done');
  cluster.run(3000);
}

function inMaintenance(shape = {}, names?) {
  const cluster = new Disarmable(shape).start();
  maintain(cluster, true, names);
  cluster.changes.clear();
  return cluster;
}

function cutFor(cluster, ms, ...hosts) {
  const heals = hosts.map(({ index }) => cluster.faults.isolate(index));
  cluster.run(ms);
  for (const heal of heals) heal();
  cluster.run(5000);
}

/** Returns whether `systemctl start db` has started the unit. */
function startUnit(cluster, host) {
  const isFree = () => cluster.simulation.world.kernel(host.index).releasedUnits.has('db');
  for (let ms = 0; ms < 5000 && !isFree(); ms += 250, cluster.run(250))
    host.agent?.deliver(claimProtocol.answer('db'));
  if (isFree()) cluster.startByHand(host, ['db']);
  return isFree();
}

const confirm = (cluster, { id }) =>
  expect(cluster.request({ kind: 'fence-confirm', node: id }).kind).toBe('done');
const problems = (cluster) => problemsOf(statusOf(cluster, cluster.leader()));

it.each([
  ['the cluster', {}, undefined],
  ['a cluster with fence devices', { protection: 'fencing' }, undefined],
  ['a cluster with watchdogs', { protection: 'watchdog' }, undefined],
  ['a pair with fence devices', { protection: 'pair', nodes: 2 }, undefined],
  ['all resources', { options: { lossLimit: 0 } }, ['front', 'db']],
])('cuts touch no service in the maintenance of %s, twice', (_, shape, names) => {
  const cluster = inMaintenance(shape, names);
  for (let round = 0; round < 2; round += 1) {
    cutFor(cluster, 8000, cluster.ownerOf('web'));
    cutFor(cluster, 3000, ...cluster.simulation.hosts);
    maintain(cluster, false, names);
    cluster.untilWhole(5000);
    expect([cluster.changes.inWorld, cluster.outside()]).toEqual([[], []]);
    maintain(cluster, true, names);
  }
});

it('other resources fail over beside one in maintenance, and the lease covers it again afterwards', () => {
  const cluster = new Disarmable().start();
  const owner = cluster.ownerOf('web');
  cluster.request({ kind: 'move', resource: 'db', to: owner.id });
  cluster.until(() => cluster.ownersOf('db')[0] === owner.index);
  maintain(cluster, true, ['front']);
  cutFor(cluster, 12_000, owner);
  expect(services.map((it) => cluster.ownerOf(it) === owner)).toEqual([true, true, false]);
  maintain(cluster, false, ['front']);
  cutFor(cluster, 12_000, owner);
  expect(cluster.ownerOf('vip')).not.toBe(owner);
});

it('what a person stops without a quorum stays down through a crash, and returns to its node at the end', () => {
  const cluster = inMaintenance();
  const before = cluster.places();
  const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
  cluster.run(3000);
  for (const host of cluster.simulation.hosts) cluster.stopByHand(host);
  cluster.host(0).killHeart(1000);
  for (const heal of heals) heal();
  cluster.run(15_000);
  expect(services.flatMap((it) => cluster.ownersOf(it))).toEqual([]);
  maintain(cluster, false);
  expect([cluster.places(), statusOf(cluster, cluster.leader()).facts.failures]).toEqual([
    before,
    [],
  ]);
});

it('a unit that was paused at the beginning is not paused again', () => {
  const cluster = new Disarmable().start();
  const owner = cluster.simulation.hosts.find((it) => it !== cluster.leader());
  cluster.request({ kind: 'move', resource: 'db', to: owner.id });
  cluster.until(() => cluster.ownersOf('db')[0] === owner.index);
  cluster.run(2000);
  const heal = cluster.faults.isolate(owner.index);
  maintain(cluster, true);
  heal();
  cluster.run(5000);
  expect(cluster.changes.inWorld).toContain(`db on ${owner.index}: thawed`);
  cluster.changes.clear();
  cutFor(cluster, 3000, owner);
  expect(cluster.changes.inWorld).toEqual([]);
});

it('a unit does not start elsewhere if its node is cut off in the middle of its release', () => {
  const cluster = new Disarmable().start();
  const owner = cluster.otherThan(cluster.leader());
  cluster.request({ kind: 'move', resource: 'db', to: owner.id });
  cluster.until(() => cluster.ownersOf('db')[0] === owner.index);
  cluster.run(2000);
  owner.quality = { ...goodAgents, slowness: 100_000 };
  cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
  cluster.run(200);
  const heal = cluster.faults.isolate(owner.index);
  cluster.run(5000);
  owner.quality = goodAgents;
  expect(cluster.outside()).not.toContain('db');
  maintain(cluster, false);
  cluster.run(15_000);
  expect(cluster.ownersOf('db')).toEqual([owner.index]);
  heal();
  cluster.untilWhole(60_000);
  expect([cluster.ownersOf('db').length, cluster.outside()]).toEqual([1, []]);
});

it('another order of the members of a running group restarts nothing, and neither does the way back', () => {
  const cluster = new Disarmable().start();
  cluster.changes.clear();
  const reversed = (it) => (it.kind === 'group' ? { ...it, members: it.members.toReversed() } : it);
  for (let round = 0; round < 2; round += 1) {
    const answer = cluster.configure(({ resources }) => ({ resources: resources.map(reversed) }));
    expect(answer.kind).toBe('done');
    cluster.run(5000);
  }
  expect(cluster.changes.inWorld).toEqual([]);
});

it('a node that misses the beginning gets back what its lease has killed', () => {
  const cluster = new Disarmable().start();
  const name = services.find((it) => cluster.ownerOf(it) !== cluster.leader());
  const owner = cluster.ownerOf(name);
  const heal = cluster.faults.isolate(owner.index);
  maintain(cluster, true);
  cluster.run(10_000);
  expect(cluster.ownersOf(name)).toEqual([]);
  heal();
  cluster.until(() => cluster.outside().length === 3);
  expect(cluster.ownerOf(name)).toBe(owner);
});

it('an address that a node of a pair has set alone counts as released only when its heart has done that', () => {
  const resources = [frontGroup({ overlap: 'allowed' })];
  const cluster = new Disarmable({ nodes: 2, resources });
  cluster.simulation.powerOnAll();
  cluster.until(() => cluster.places().length === 2);
  cluster.run(3000);
  const leader = cluster.leader();
  const other = cluster.host(1 - cluster.leader().index);
  const heal = cluster.faults.isolate(leader.index);
  cluster.simulation.waitFor(3000, () => cluster.ownersOf('web').length === 2, 10);
  leader.stallHeart(4000);
  other.stallHeart(4000);
  heal();
  cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
  const outside = () =>
    statusOf(cluster, leader).facts.instances.find(
      (it) => it.instance === 'vip' && it.node === other.id,
    )?.outside;
  cluster.simulation.waitFor(3000, () => outside()?.run !== undefined, 10);
  expect(outside()).toMatchObject({ isPending: true });
  cluster.run(20_000);
  expect(pendingReleases(statusOf(cluster, cluster.leader()).facts)).toEqual([]);
  maintain(cluster, false);
  cluster.until(() => cluster.ownersOf('vip').length === 1 && cluster.outside().length === 0);
});

it('what cannot be released keeps its lease, and is not restarted', () => {
  const cluster = new Disarmable().start();
  const broken = (it) =>
    it.instance === 'web' && it.action === 'release'
      ? { exitCode: 1, reason: 'no cgroups' }
      : undefined;
  cluster.ownerOf('web').quality = { ...goodAgents, broken };
  cluster.changes.clear();
  maintain(cluster, true);
  const { runs } = statusOf(cluster, cluster.leader()).facts;
  expect(runs.filter((it) => it.custody === 'gate').map((it) => it.instance)).toEqual(['web']);
  maintain(cluster, false);
  expect([cluster.changes.inWorld, cluster.outside()]).toEqual([[], []]);
});

it('a service that became a clone in maintenance gets its copies at the end', () => {
  const single = 'cluster: demo\nresources: { db: { agent: process, with: { command: db } } }';
  const cluster = inMaintenance({ resources: configOf(single).resources });
  cluster.configure(() => ({
    resources: configOf(`${single}\nclones: { dbs: { of: db } }`).resources,
  }));
  cluster.run(3000);
  maintain(cluster, false);
  expect(cluster.places()).toEqual(['db:0 alpha', 'db:1 bravo', 'db:2 charlie']);
});

it('the copy of a former clone on a node in maintenance is not called stopped', () => {
  const single = 'cluster: demo\nresources: { db: { agent: process, with: { command: db } } }';
  const cluster = new Disarmable({
    resources: configOf(`${single}\nclones: { dbs: { of: db } }`).resources,
  }).start();
  const { nodes } = configOf(`${single}
nodes: { alpha: { standby: true }, bravo: { standby: true }, charlie: { maintenance: true } }`);
  cluster.configure(() => ({ nodes }));
  cluster.configure(() => ({ resources: configOf(single).resources }));
  cluster.run(3000);
  expect(cluster.places()).toEqual(['db:2 charlie']);
  expect(problems(cluster).map(({ code }) => code)).not.toContain('resource-not-running');
  const { explanation } = cluster.ask(0, { kind: 'why', resource: 'db' });
  expect(explanation.statement).toMatch(/so db:2 stays on charlie unchanged$/);
});

it('a service that is renamed in maintenance stays released', () => {
  const named = (name) =>
    configOf(`cluster: demo\nresources: { ${name}: { agent: process, with: { command: db } } }`)
      .resources;
  const cluster = inMaintenance({ resources: named('db') });
  cluster.configure(() => ({ resources: named('store') }));
  cluster.run(3000);
  cutFor(cluster, 8000, cluster.ownerOf('db'));
  expect(cluster.changes.inWorld).toEqual([]);
  maintain(cluster, false);
  expect([cluster.ownersOf('db'), cluster.ownersOf('store').length]).toEqual([[], 1]);
});

it('an adoption that times out restarts nothing', () => {
  const cluster = inMaintenance();
  const { agent } = cluster.ownerOf('db');
  const operate = agent.runner.operate.bind(agent.runner);
  let attempts = 0;
  agent.runner.operate = (it) =>
    operate(it.action === 'adopt' && attempts++ === 0 ? { ...it, timeoutMs: 0 } : it);
  maintain(cluster, false);
  expect([attempts, cluster.changes.inWorld, cluster.outside()]).toEqual([2, [], []]);
});

it.each([true, false])('a node leaves with keepReleased: %s', (keepReleased) => {
  const cluster = inMaintenance();
  const owner = cluster.ownerOf('web');
  cluster.request({ kind: 'leave', keepReleased }, owner);
  cluster.until(
    () =>
      statusOf(cluster, cluster.otherThan(owner)).facts.members[owner.index].presence === 'left',
  );
  const stops = [`web on ${owner.index}: stop`, `vip on ${owner.index}: address removed`];
  expect(cluster.changes.inWorld.filter((it) => !it.endsWith('power-off'))).toEqual(
    keepReleased ? [] : stops,
  );
});

describe('a node that is missing at the end', () => {
  it('holds up only what it ran, until it is confirmed off', () => {
    const cluster = inMaintenance();
    const owner = cluster.ownerOf('web');
    const other = cluster.ownerOf('db');
    owner.powerOff();
    cluster.run(8000);
    maintain(cluster, false);
    cluster.simulation.world.kill(other.index, 'db', true);
    cluster.untilActive(['db'], 3000);
    expect(cluster.ownersOf('vip')).toEqual([]);
    expect(problems(cluster).map((it) => it.next)).toContain(
      `once it is off: holdfast fence confirm ${owner.id}`,
    );
    confirm(cluster, owner);
    cluster.untilActive(services, 5000);
  });

  it('is fenced only then', () => {
    const cluster = inMaintenance({ protection: 'fencing' });
    const owner = cluster.ownerOf('web');
    cluster.faults.isolate(owner.index);
    cluster.run(15_000);
    expect(cluster.changes.byCluster).toEqual([]);
    maintain(cluster, false);
    cluster.until(() => cluster.ownersOf('web').some((it) => it !== owner.index), 30_000);
  });

  it('holds up nothing if all services run on other nodes', () => {
    const cluster = inMaintenance();
    const idle = cluster.otherThan(cluster.ownerOf('web'), cluster.ownerOf('db'));
    idle.powerOff();
    cluster.run(8000);
    maintain(cluster, false);
    expect(problems(cluster).map((it) => it.code)).not.toContain('node-unarmed');
    expect(cluster.request({ kind: 'remove-node', node: idle.id }).kind).toBe('done');
  });

  it('holds up what runs nowhere else, because a person may have moved it there', () => {
    const cluster = inMaintenance();
    const from = cluster.ownerOf('web');
    const to = cluster.otherThan(from);
    const heal = cluster.faults.isolate(to.index);
    cluster.run(8000);
    cluster.stopByHand(from, ['web', 'vip']);
    cluster.startByHand(to, ['vip', 'web']);
    cluster.changes.clear();
    maintain(cluster, false);
    heal();
    cluster.untilWhole(10_000);
    expect([cluster.changes.inWorld, cluster.outside()]).toEqual([[], []]);
  });
});

it('the file system below a released service is not mounted on a second node', () => {
  const { resources, rules } = configOf(`cluster: demo
resources:
  disk: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/sdb, directory: /srv, fstype: ext4 } }
  db: { agent: "systemd:db" }
rules:
  - together: { dependent: db, with: disk }
  - order: { first: disk, then: db }`);
  const cluster = inMaintenance({ resources, rules }, ['db']);
  const owner = cluster.ownerOf('db');
  cluster.faults.isolate(owner.index);
  cluster.run(20_000);
  expect(cluster.changes.byCluster).toEqual([]);
});

describe('a unit', () => {
  it('starts on another node only after its stop, and then no longer on the first', () => {
    const cluster = inMaintenance();
    const from = cluster.ownerOf('db');
    const to = cluster.otherThan(from);
    expect(startUnit(cluster, to)).toBe(false);
    cluster.stopByHand(from, ['db']);
    expect([startUnit(cluster, to), startUnit(cluster, from)]).toEqual([true, false]);
    cluster.changes.clear();
    maintain(cluster, false);
    expect([cluster.changes.inWorld, cluster.outside()]).toEqual([[], []]);
  });

  it('that is stopped on a node that is cut off can start only there, even after the end', () => {
    const cluster = inMaintenance();
    const from = cluster.ownerOf('db');
    cluster.stopByHand(from, ['db']);
    cluster.run(5000);
    const { state } = from.agent;
    expect(state.eventsAfter(state.lastEvent - 1, 1)[0].what).toMatchObject({
      instance: 'db',
      outcome: 'stopped',
    });
    cluster.faults.isolate(from.index);
    cluster.run(8000);
    expect(startUnit(cluster, cluster.otherThan(from))).toBe(false);
    maintain(cluster, false);
    expect([startUnit(cluster, from), cluster.ownersOf('db')]).toEqual([true, [from.index]]);
  });

  it('keeps its stop by hand from before through a cut, and after the end', () => {
    const cluster = new Disarmable().start();
    const owner = cluster.ownerOf('db');
    cluster.simulation.world.systemctl(owner.index, 'stop', 'db');
    cluster.run(1000);
    maintain(cluster, true);
    cluster.changes.clear();
    cutFor(cluster, 8000, owner);
    expect(problems(cluster).map((it) => it.code)).toContain('stopped-by-hand');
    maintain(cluster, false);
    expect(problems(cluster).map((it) => it.code)).toContain('stopped-by-hand');
    expect([cluster.changes.inWorld, cluster.outside()]).toEqual([[], []]);
  });

  it('that is started by hand just as the maintenance begins is shown as running within a second', () => {
    const cluster = new Disarmable().start();
    const { index, id } = cluster.ownerOf('db');
    const isStopped = () =>
      statusOf(cluster, cluster.leader()).facts.instances.find(
        (it) => it.instance === 'db' && it.node === id,
      ).degraded?.isStoppedByHand;
    cluster.simulation.world.systemctl(index, 'stop', 'db');
    cluster.until(isStopped);
    cluster.simulation.world.systemctl(index, 'start', 'db');
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
    cluster.run(1000);
    expect(isStopped()).toBeUndefined();
  });

  it('counts no failure if it ends on a node in maintenance', () => {
    const cluster = new Disarmable().start();
    const owner = cluster.ownerOf('db');
    const { nodes } = configOf(`cluster: demo\nnodes: { ${owner.id}: { maintenance: true } }`);
    cluster.configure(() => ({ nodes }));
    cluster.run(1000);
    cluster.stopByHand(owner, ['db']);
    cluster.run(3000);
    expect(statusOf(cluster, owner).facts.failures).toEqual([]);
    cluster.configure(() => ({ nodes: {} }));
    cluster.untilActive(['db'], 3000);
  });

  it('stays down after a boot, until a person starts it', () => {
    const cluster = inMaintenance();
    const owner = cluster.ownerOf('db');
    owner.powerOff();
    owner.powerOn();
    cluster.run(15_000);
    expect([cluster.ownersOf('db'), startUnit(cluster, owner)]).toEqual([[], true]);
  });
});

describe('a replica that a person has promoted', () => {
  const { resources, nodes } = configOf(`cluster: demo
nodes: { alpha: { attributes: { promotion-pg: 10 } }, bravo: { attributes: { promotion-pg: 10 } } }
resources: { pg: { agent: "ocf:pacemaker:Stateful" } }
clones: { pgs: { of: pg, promotable: true } }`);

  it.each([
    ['works', () => () => {}],
    ['is cut off', (cluster) => cluster.faults.isolate(1)],
    ['is behind', (cluster) => grayFaults['disk hangs'](cluster.simulation, cluster.host(1))],
  ])('is the only primary after the end if its node %s', (_, strike) => {
    const cluster = inMaintenance({ resources, change: (config) => ({ ...config, nodes }) });
    const { world } = cluster.simulation;
    expect(world.kernel(0).things.get('pg:0').isPromoted).toBe(true);
    const heal = strike(cluster);
    cluster.run(8000);
    world.setPromoted(0, 'pg:0', false);
    world.setPromoted(1, 'pg:1', true);
    cluster.changes.clear();
    maintain(cluster, false);
    heal();
    cluster.untilWhole(10_000);
    expect(cluster.changes.inWorld).toEqual([]);
  });

  it('on a node that is behind is the stated reason that no copy is promoted', () => {
    const cluster = inMaintenance({ resources, change: (config) => ({ ...config, nodes }) });
    grayFaults['disk hangs'](cluster.simulation, cluster.host(1));
    cluster.run(8000);
    cluster.simulation.world.setPromoted(0, 'pg:0', false);
    maintain(cluster, false);
    const { explanation } = cluster.ask(cluster.leader().index, { kind: 'why', resource: 'pgs' });
    expect(explanation.statement).toContain('cannot report whether pg is promoted there');
  });
});
