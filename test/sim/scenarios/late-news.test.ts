import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { nodeViews } from '../../../src/api/view/node-view.ts';
import { agesOf, nodesInReach, sightsOf } from '../../../src/api/view/seen-status.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { grayFaults, onAll } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { cachesClone, frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

const db = instanceId('db');
const web = instanceId('web');

function moveTo(cluster: Cluster, { id }: Host, name: string = db): void {
  const move = { kind: 'move', resource: resourceId(name), to: id, by: 'test' } as const;
  cluster.askAndWait(cluster.leader().index, move, 2000);
  cluster.run(10_000);
}

/** A cluster whose only resource runs on a follower. */
function withFollower(nodes: number): { cluster: Cluster; leader: Host; owner: Host } {
  const cluster = new Cluster({ nodes, resources: [primitive(db, { kind: 'process' })] }).start();
  const leader = cluster.leader();
  const owner = cluster.otherThan(leader);
  moveTo(cluster, owner);
  return { cluster, leader, owner };
}

/** Two nodes; the one without a vote runs a group that may overlap. */
function pairWithGroup(): { cluster: Cluster; voter: Host; owner: Host } {
  const members = [db, web].map((id) => primitive(id, { kind: 'process' }));
  const resources = [{ ...frontGroup({ overlap: 'allowed' }), members }];
  const cluster = new Cluster({ nodes: 2, resources }).start();
  const voter = cluster.leader();
  const owner = cluster.otherThan(voter);
  moveTo(cluster, owner, 'front');
  return { cluster, voter, owner };
}

function sightsOn(cluster: Cluster, { id }: Host): ReadonlySet<string | undefined> {
  const others = cluster.simulation.hosts.filter((host) => host.id !== id);
  return new Set(others.map((asked) => sightsOf(statusOf(cluster, asked)).get(id)));
}

describe('a node whose reports are held up while its heartbeats arrive', () => {
  it.each([2, 3, 8])('has unknown resources until the log has them (%i nodes)', (nodes) => {
    const { cluster, leader, owner } = withFollower(nodes);
    const { streams, world } = cluster.simulation;
    streams.holdUp(owner.index, leader.index, 4000);
    world.kill(owner.index, db, true);
    cluster.run(1500);
    expect(sightsOn(cluster, owner)).toEqual(new Set(['known']));
    cluster.run(1400);
    expect(sightsOn(cluster, owner)).toEqual(new Set(['unknown']));
    expect(problemsOf(statusOf(cluster, leader))).toContainEqual(
      expect.objectContaining({ code: 'reports-late', about: owner.id }),
    );
    cluster.run(1600);
    expect(sightsOn(cluster, owner)).toEqual(new Set(['known']));
  });

  it('is believed as long as it has nothing to report', () => {
    const { cluster, leader, owner } = withFollower(3);
    cluster.simulation.streams.holdUp(owner.index, leader.index, 4000);
    cluster.run(3000);
    expect(sightsOn(cluster, owner)).toEqual(new Set(['known']));
  });

  it('is believed again if its next agent has nothing to report', () => {
    const { cluster, leader, owner } = withFollower(3);
    cluster.simulation.streams.holdUp(owner.index, leader.index, 4000);
    cluster.simulation.world.kill(owner.index, db, true);
    cluster.run(2900);
    owner.killAgent();
    cluster.run(3000);
    expect(sightsOn(cluster, owner)).toEqual(new Set(['known']));
  });

  it('does not show a process that has died before the log has its start', () => {
    const { cluster, leader, owner } = withFollower(3);
    const { simulation } = cluster;
    const runs = (): unknown => nodeViews(statusOf(cluster, owner)).find(({ self }) => self)?.runs;
    simulation.world.kill(owner.index, db, true);
    simulation.waitFor(3000, () => simulation.world.isActive(owner.index, db), 0.5);
    simulation.streams.holdUp(owner.index, leader.index, 6000);
    cluster.run(1500);
    expect(runs()).toEqual([db]);
    simulation.world.kill(owner.index, db, true);
    cluster.run(100);
    expect(runs()).toEqual([]);
  });
});

describe('a node that has booted and joined again before the log of the asked node has that', () => {
  it('has unknown resources there', () => {
    const { cluster, leader, owner } = withFollower(3);
    const asked = cluster.otherThan(leader, owner);
    const incarnation = (): number => statusOf(cluster, owner).lease.incarnation;
    const former = incarnation();
    cluster.simulation.streams.holdUp(leader.index, asked.index, 6000);
    owner.powerOff();
    owner.powerOn();
    const hasJoined = (): boolean =>
      cluster.status(owner.index) !== undefined && incarnation() > former;
    expect(cluster.simulation.waitFor(2500, hasJoined, 5)).toBe(true);
    cluster.run(2000);
    expect(sightsOf(statusOf(cluster, asked)).get(owner.id)).toBe('unknown');
    cluster.run(8000);
    expect(sightsOn(cluster, owner)).toEqual(new Set(['known']));
  });
});

describe('an agent that starts without a leader, and cannot apply the last order of the former one', () => {
  it.each([true, false])('shows what that order has started (carried out: %s)', (isCarriedOut) => {
    const resources = [primitive(db, { kind: 'process' })];
    const cluster = new Cluster({ nodes: 2, resources, options: { onLeaseLost: 'keep' } }).start();
    const { simulation } = cluster;
    const voter = cluster.leader();
    const owner = cluster.otherThan(voter);
    const runs = (): unknown => nodeViews(statusOf(cluster, owner)).find(({ self }) => self)?.runs;
    moveTo(cluster, owner);
    simulation.world.kill(owner.index, db, true);
    simulation.waitFor(3000, () => simulation.world.isActive(owner.index, db), 0.1);
    voter.powerOff();
    cluster.run(100);
    if (!isCarriedOut) simulation.world.kill(owner.index, db, false);
    owner.killAgent();
    cluster.run(3000);
    expect(simulation.world.isActive(owner.index, db)).toBe(isCarriedOut);
    expect(runs()).toEqual(isCarriedOut ? [db] : []);
    simulation.world.kill(owner.index, db, false);
    cluster.run(2900);
    expect(runs()).toEqual([]);
  });
});

describe('a node whose fencing has failed', () => {
  it('is shown as of a time before it has stopped its resources, until it has joined again', () => {
    const cluster = new Cluster({ nodes: 3, protection: 'lease' }).start();
    const { simulation } = cluster;
    const leader = cluster.leader();
    const owner = cluster.otherThan(leader);
    moveTo(cluster, owner);
    simulation.devices.setMode(`power-${owner.id}`, 'refuses');
    cluster.ask(leader.index, { kind: 'fence', node: owner.id, action: 'off', by: 'test' });
    const hasFailed = (): boolean =>
      statusOf(cluster, leader).fencing?.status.requests[0]?.tries[0]?.end !== undefined;
    expect(simulation.waitFor(5000, () => cluster.ownersOf(db).length === 0, 1)).toBe(true);
    const stoppedAtMs = simulation.now;
    expect(simulation.waitFor(5000, hasFailed, 1)).toBe(true);
    expect(cluster.ownersOf(db)).toEqual([]);
    const ageMs = agesOf(statusOf(cluster, leader)).get(owner.id);
    expect(ageMs).toBeGreaterThanOrEqual(simulation.now - stoppedAtMs);
    cluster.run(5000);
    expect(sightsOn(cluster, owner)).toEqual(new Set(['known']));
  });
});

describe('a node whose heart stalls', () => {
  it('does not take what another node heard before the stall as a sign of life', () => {
    const { cluster, leader, owner } = withFollower(3);
    const asked = cluster.otherThan(leader, owner);
    cluster.faults.cutPair(asked.index, owner.index);
    cluster.run(5500);
    asked.stallHeart(4000);
    cluster.run(1900);
    expect(sightsOf(statusOf(cluster, asked)).get(owner.id)).toBe('unknown');
  });

  it('does not take the heartbeats that have waited for it as new', () => {
    const { cluster, leader, owner } = withFollower(3);
    const asked = cluster.otherThan(leader, owner);
    asked.stallHeart(8000);
    asked.killGuard(8000);
    cluster.run(300);
    for (const host of [leader, owner]) host.powerOff();
    cluster.run(7750);
    expect(agesOf(statusOf(cluster, asked)).get(owner.id)).toBeGreaterThan(7750);
  });

  it.each(['auto', 'witness'] as const)('counts no nodes by its last report (role: %s)', (role) => {
    const { cluster, leader, owner } = withFollower(3);
    const asked = cluster.otherThan(leader, owner);
    cluster.configure(({ nodes }) => ({
      nodes: { ...nodes, [asked.id]: { ...defaultNode, role } },
    }));
    cluster.run(5000);
    asked.stallHeart(9000);
    for (const host of [leader, owner]) host.powerOff();
    cluster.run(7000);
    expect(nodesInReach(statusOf(cluster, asked)).map(({ node }) => node)).toEqual([asked.id]);
  });

  it('does not show the other one of two nodes as online, although it leads', () => {
    const { cluster, voter, owner } = pairWithGroup();
    voter.stallHeart(9000);
    owner.powerOff();
    cluster.run(3000);
    const row = nodeViews(statusOf(cluster, voter)).find(({ node }) => node === owner.id);
    expect(row).toMatchObject({ state: 'silent', runs: [], runsUnknown: true });
  });
});

describe('a node that hears no other one', () => {
  it('has unknown resources on the witness, which hears it for seconds after its lease', () => {
    const resources = [primitive(db, { kind: 'process' })];
    const options = { detectMinMs: 2000 };
    const cluster = new Cluster({ nodes: 3, witness: true, resources, options }).start();
    const leader = cluster.leader();
    const witness = cluster.host(2);
    const owner = cluster.otherThan(leader, witness);
    moveTo(cluster, owner);
    // Neither an event nor a monitor finds the failure in time.
    owner.quality = { ...goodAgents, slowness: 100 };
    cluster.simulation.world.listen(owner.index, { ended: () => {}, gateShut: () => {} });
    cluster.faults.deafen(owner.index);
    // The leader cannot write that it is lost.
    leader.disk.quality = { syncMinMs: 8000, syncMaxMs: 8000 };
    cluster.simulation.waitFor(3000, () => cluster.ownersOf(db).length === 0);
    cluster.run(2900);
    expect(sightsOf(statusOf(cluster, witness)).get(owner.id)).toBe('unknown');
  });
});

describe('the node without a vote that was alone while the voter was frozen', () => {
  it('has unknown resources on the voter until the log has what it has started', () => {
    const { cluster, voter, owner } = pairWithGroup();
    const { simulation } = cluster;
    simulation.world.kill(owner.index, db, true);
    // The log has the stop of the second member, and not yet that of the first one.
    simulation.waitFor(1000, () => !simulation.world.isActive(owner.index, web), 0.1);
    simulation.streams.holdUp(voter.index, owner.index, 1500);
    cluster.run(150);
    voter.freeze();
    cluster.run(2000);
    voter.thaw();
    cluster.run(3000);
    expect(statusOf(cluster, owner).interim?.resources).toEqual([db, web]);
    expect(sightsOn(cluster, owner)).toEqual(new Set(['unknown']));
  });
});

describe('the node without a vote that loses the voter while it stops a group', () => {
  it('does not say that it runs the member whose stop the log lacks', () => {
    const { cluster, voter, owner } = pairWithGroup();
    const { simulation } = cluster;
    const move = { kind: 'move', resource: resourceId('front'), to: voter.id, by: 'test' } as const;
    cluster.ask(voter.index, move);
    const isOrdered = (): boolean => statusOf(cluster, owner).facts.orders.length > 0;
    expect(simulation.waitFor(1000, isOrdered, 0.05)).toBe(true);
    voter.powerOff();
    const said = (): unknown => statusOf(cluster, owner).interim?.resources;
    expect(simulation.waitFor(5000, () => said() !== undefined, 0.1)).toBe(true);
    expect([said(), simulation.world.running(owner.index)]).toEqual([[db], [db]]);
  });
});

describe('a resource that no other node may run, and whose node is lost before it answers the start', () => {
  it.each([{}, { overlap: 'allowed' }] as const)('is not called stopped: %j', (meta) => {
    const plain = primitive('db', { kind: 'process' });
    const resources = [{ ...plain, meta: { ...plain.meta, ...meta } }];
    const cluster = new Cluster({ nodes: 3, resources, protection: 'keep' }).start();
    const { simulation } = cluster;
    const leader = cluster.leader();
    const host = cluster.otherThan(leader, cluster.ownerOf('db'));
    const standby = { ...defaultNode, standby: true };
    const others = simulation.hosts.filter((other) => other !== host);
    simulation.devices.setMode(`power-${host.id}`, 'half');
    const isStarting = (): boolean => simulation.world.running(host.index).length > 0;
    cluster.configure(() => ({ nodes: Object.fromEntries(others.map(({ id }) => [id, standby])) }));
    expect(simulation.waitFor(2000, isStarting, 0.02)).toBe(true);
    cluster.faults.isolate(host.index);
    cluster.run(5000);
    const status = statusOf(cluster, leader);
    expect(status.facts.orders).toMatchObject([{ action: 'start', node: host.id }]);
    expect(cluster.ownerOf('db')).toBe(host);
    expect(problemsOf(status).filter(({ text }) => text.endsWith('does not run'))).toEqual([]);
    const why = cluster.ask(leader.index, { kind: 'why', resource: plain.id });
    expect(why).toMatchObject({
      explanation: { statement: expect.stringMatching(`${host.id} .*may (still )?be running`) },
    });
  });
});

describe('a node whose agent works again after many restarts', () => {
  it('is known on the witness before the next slow heartbeat', () => {
    const cluster = new Cluster({ nodes: 3, witness: true, resources: [] }).start();
    const witness = cluster.host(2);
    const host = cluster.otherThan(cluster.leader(), witness);
    cluster.run(10_000);
    const repair = onAll(cluster.simulation, grayFaults['agent restarts']);
    cluster.run(10_000);
    repair();
    const isKnownOn = (asked: Host): boolean =>
      sightsOf(statusOf(cluster, asked)).get(host.id) === 'known';
    const leader = cluster.otherThan(host, witness);
    cluster.run(1000);
    expect(isKnownOn(witness)).toBe(false);
    expect(cluster.simulation.waitFor(30_000, () => isKnownOn(leader), 100)).toBe(true);
    // The heart of the witness has the testimony now, but may keep it until its next view, which is due within a second.
    cluster.run(1300);
    expect(isKnownOn(witness)).toBe(true);
  });
});

it('a node that returns on standby forgets the failure of a copy that died while it was cut off', () => {
  const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
  cluster.run(2000);
  const host = cluster.otherThan(cluster.leader());
  const { world } = cluster.simulation;
  const copy =
    world.running(host.index).find((id) => id.startsWith('cache:')) ?? expect.fail('no copy');
  const failed = () =>
    statusOf(cluster, host).own?.instances.find((it) => it.instance === copy)?.failed;
  const heal = cluster.faults.isolate(host.index);
  cluster.run(4000);
  expect(world.kill(host.index, copy, true)).toBe(true);
  cluster.configure(({ nodes }) => ({
    nodes: { ...nodes, [host.id]: { ...defaultNode, standby: true } },
  }));
  cluster.run(1000);
  expect(failed()).toBeDefined();
  heal();
  cluster.run(5000);
  expect(failed()).toBeUndefined();
});
