import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { nodeViews } from '../../../src/api/view/node-view.ts';
import { resourceViews } from '../../../src/api/view/resource-view.ts';
import { nodesInReach, sightsOf } from '../../../src/api/view/seen-status.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { instanceId, primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { withAllFeatures } from '../all-features.ts';
import type { Host } from '../host.ts';
import { calmPath } from '../network.ts';
import { cachesClone, frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, statusOf, stopsWithLease } from '../support/cluster.ts';

const unit = primitive('backup', { kind: 'systemd', unit: 'backup' });

function ownRow(cluster: Cluster, host: Host): readonly string[] | undefined {
  return nodeViews(statusOf(cluster, host)).find(({ self }) => self)?.runs;
}

describe('the status', () => {
  it('notes that a node awaits its first lease, until it has one', () => {
    const cluster = new Cluster({ nodes: 3, resources: [unit] });
    const { simulation } = cluster;
    const isNoted = ({ index }: Host): boolean => {
      const status = cluster.status(index);
      return (
        status !== undefined && problemsOf(status).some(({ code }) => code === 'lease-awaited')
      );
    };
    simulation.powerOnAll();
    expect(simulation.waitFor(3000, () => simulation.hosts.some(isNoted), 5)).toBe(true);
    cluster.untilWhole(5000);
    expect(simulation.hosts.some(isNoted)).toBe(false);
  });

  it('does not call stopped what the other one of two nodes may run alone', () => {
    const cluster = new Cluster({
      nodes: 2,
      resources: [frontGroup({ overlap: 'allowed' })],
    }).start();
    const voter = cluster.leader();
    cluster.configure(({ nodes }) => ({
      nodes: { ...nodes, [voter.id]: { ...defaultNode, standby: true } },
    }));
    cluster.run(2000);
    cluster.faults.isolate(voter.index);
    cluster.run(4000);
    expect(cluster.ownerOf('web')).not.toBe(voter);
    const why = cluster.ask(voter.index, { kind: 'why', resource: resourceId('web') });
    expect(why).toMatchObject({ explanation: { state: 'unknown' } });
  });

  describe('of a stopped pair', () => {
    function pair() {
      const resources = [frontGroup({ overlap: 'allowed' }), unit];
      const cluster = new Cluster({ nodes: 2, resources }).start();
      const voter = cluster.leader();
      const halt = { kind: 'halt', on: true, until: 'boot', by: 'test' } as const;
      return { cluster, voter, other: cluster.otherThan(voter), halt };
    }
    const stateOf = (id: string, cluster: Cluster, host: Host) =>
      resourceViews(statusOf(cluster, host)).find(({ name }) => name === id)?.state;

    it('does not call stopped what the voter may have started since', () => {
      const { cluster, voter, other, halt } = pair();
      cluster.askAndWait(voter.index, halt, 2000);
      expect(cluster.simulation.waitFor(30_000, () => !voter.powered && !other.powered)).toBe(true);
      cluster.faults.isolate(other.index);
      cluster.simulation.powerOnAll();
      cluster.untilActive(['web', 'backup'], 60_000);
      cluster.run(3000);
      for (const id of ['web', 'backup']) expect(stateOf(id, cluster, other), id).toBe('unknown');
    });

    it('does not call stopped what a node may run that has missed the stop', () => {
      const { cluster, voter, other, halt } = pair();
      cluster.ask(other.index, { kind: 'leave', by: 'test' });
      cluster.run(2000);
      other.powerOff();
      cluster.faults.isolate(other.index);
      other.powerOn();
      cluster.run(8000);
      cluster.askAndWait(voter.index, halt, 2000);
      const hasStopped = () =>
        !['running', 'stopping'].includes(`${stateOf('web', cluster, voter)}`);
      expect(cluster.simulation.waitFor(3000, hasStopped, 1)).toBe(true);
      expect(cluster.ownerOf('web')?.id).toBe(other.id);
      expect(stateOf('web', cluster, voter)).toBe('unknown');
    });
  });

  it('does not call stopped what a node may run alone that has left and booted since', () => {
    const resources = [frontGroup({ overlap: 'allowed' })];
    const cluster = new Cluster({ nodes: 2, resources }).start();
    const voter = cluster.leader();
    const host = cluster.otherThan(voter);
    cluster.ask(host.index, { kind: 'leave', by: 'test' });
    cluster.run(2000);
    host.powerOff();
    cluster.configure(({ nodes }) => ({
      nodes: { ...nodes, [voter.id]: { ...defaultNode, standby: true } },
    }));
    const heal = cluster.faults.isolate(host.index);
    host.powerOn();
    cluster.run(8000);
    expect(cluster.ownerOf('web')).toBe(host);
    const status = statusOf(cluster, voter);
    expect(resourceViews(status).find(({ name }) => name === 'web')?.state).toBe('unknown');
    const problem = problemsOf(status).find(({ code }) => code === 'resource-not-running');
    expect(problem?.text).toMatch(/has started again and is cut off, it may be running vip alone$/);
    heal();
    cluster.simulation.waitFor(2000, () => statusOf(cluster, voter).peers[0]?.heard === true, 0.1);
    expect(cluster.ownerOf('web')).toBe(host);
    const views = resourceViews(statusOf(cluster, voter));
    expect(views.find(({ name }) => name === 'web')?.state).toBe('unknown');
  });

  it('does not call stopped what the voter may run, on a node that is alone and on standby', () => {
    const cluster = new Cluster({
      nodes: 2,
      resources: [frontGroup({ overlap: 'allowed' })],
    }).start();
    const host = cluster.otherThan(cluster.leader());
    cluster.configure(({ nodes }) => ({
      nodes: { ...nodes, [host.id]: { ...defaultNode, standby: true } },
    }));
    cluster.run(2000);
    cluster.faults.isolate(host.index);
    cluster.run(4000);
    const why = cluster.ask(host.index, { kind: 'why', resource: resourceId('web') });
    expect(why).toMatchObject({ explanation: { state: 'unknown' } });
  });

  it('does not say that a resource does not run which a lost node may keep', () => {
    const cluster = new Cluster({ nodes: 3, protection: 'lease' }).start();
    const owner = cluster.ownerOf('db');
    const others = cluster.simulation.hosts.filter((host) => host !== owner);
    cluster.simulation.devices.setMode(`power-${owner.id}`, 'half');
    cluster.faults.isolate(owner.index);
    cluster.run(3000);
    const leader = cluster.otherThan(owner);
    const standby = others.map(({ id }) => [id, { ...defaultNode, standby: true }]);
    cluster.configure(
      ({ nodes }) => ({ nodes: { ...nodes, ...Object.fromEntries(standby) } }),
      leader,
    );
    cluster.run(1000);
    expect(cluster.ownerOf('db')).toBe(owner);
    const found = problemsOf(statusOf(cluster, leader)).find(({ about }) => about === 'db');
    expect(found?.text).toMatch(/may still be running db.* so it is not started on another node$/);
  });

  it('does not show a promotable copy that the end of the lease has stopped', () => {
    const cluster = new Cluster({ nodes: 3, change: withAllFeatures }).start();
    const copy = cluster.otherThan(cluster.leader());
    copy.killAgent();
    cluster.faults.isolate(copy.index);
    const { world } = cluster.simulation;
    const runs = (): boolean => world.running(copy.index).some((id) => id.startsWith('pg:'));
    expect(cluster.simulation.waitFor(8000, () => !runs(), 5)).toBe(true);
    cluster.run(600);
    expect(ownRow(cluster, copy)).not.toContain('pg');
    const answer = cluster.ask(copy.index, { kind: 'events', after: 0, limit: 1000 });
    const ended =
      answer?.kind === 'events'
        ? answer.unreported?.find(({ what }) => what.kind === 'lease-ended')
        : undefined;
    expect(JSON.stringify(ended)).toContain('"pg:');
  });

  it('does not call a unit stopped that runs on after holdfast was killed for good', () => {
    const cluster = new Cluster({ nodes: 3, resources: [unit] }).start();
    const owner = cluster.ownerOf('backup');
    owner.killHeart(60_000);
    owner.killGuard(60_000);
    cluster.run(5000);
    expect(cluster.ownersOf('backup')).toContain(owner.index);
    const problems = problemsOf(statusOf(cluster, cluster.otherThan(owner)));
    expect(problems.find(({ about }) => about === owner.id)?.text).toContain(
      'If all processes of holdfast were killed instead, those resources keep running until holdfast starts again',
    );
  });

  it('shows a resource on a node without a lease until its process has ended', () => {
    const cluster = new Cluster({ nodes: 3, resources: [unit] }).start();
    const owner = cluster.ownerOf('backup');
    cluster.simulation.world.setUnkillable(owner.index, true);
    cluster.faults.isolate(owner.index);
    cluster.run(520);
    expect(statusOf(cluster, owner).own).toBeDefined();
    cluster.run(180);
    expect(ownRow(cluster, owner)).toEqual(['backup']);
    cluster.simulation.world.setUnkillable(owner.index, false);
    cluster.run(2000);
    expect(ownRow(cluster, owner)).toEqual([]);
  });

  // A pause reports no failure, so other nodes learn of it by the age of the node's last statement.
  it.each([
    ['stop', stopsWithLease, 1500],
    ['pause', {}, 2500],
  ])('shows no address that a %s has removed, while a process does not end', (_, options, ms) => {
    const cluster = new Cluster({ nodes: 3, resources: [frontGroup()], options }).start();
    const { simulation } = cluster;
    const owner = cluster.ownerOf('vip');
    const others = simulation.hosts.filter((host) => host !== owner);
    simulation.world.setUnkillable(owner.index, true);
    for (const host of others) host.freeze();
    expect(simulation.waitFor(2000, () => cluster.ownersOf('vip').length === 0, 1)).toBe(true);
    for (const host of others) host.thaw();
    cluster.run(ms);
    expect(simulation.world.running(owner.index)).toEqual(['web']);
    for (const asked of simulation.hosts) {
      const row = nodeViews(statusOf(cluster, asked)).find(({ node }) => node === owner.id);
      expect(row?.runs).not.toContain('vip');
    }
  });

  it('shows what may overlap on a node that learns that it is down, until its process has ended', () => {
    const resources = [frontGroup({ overlap: 'allowed' })];
    const cluster = new Cluster({ nodes: 2, resources }).start();
    const voter = cluster.leader();
    const host = cluster.otherThan(voter);
    const setStandby = (standby: boolean): void => {
      cluster.configure(({ nodes }) => ({
        nodes: { ...nodes, [voter.id]: { ...defaultNode, standby } },
      }));
      cluster.run(1000);
    };
    setStandby(true);
    const { things } = cluster.simulation.world.kernel(host.index);
    for (const [key, thing] of things) things.set(key, { ...thing, stubborn: true });
    const heal = cluster.faults.mute(host.index);
    cluster.run(3000);
    setStandby(false); // A takeover from a node that is down removes its instances from the log.
    expect(cluster.ownersOf('web')).toHaveLength(2);
    heal();
    const hasEnded = (): boolean => {
      if (!cluster.ownersOf('web').includes(host.index)) return true;
      expect(ownRow(cluster, host)).toContain('web');
      return false;
    };
    expect(cluster.simulation.waitFor(3000, hasEnded, 5)).toBe(true);
    cluster.run(100);
    expect(ownRow(cluster, host)).toEqual([]);
  });

  it('does not show what the end of the lease has stopped when the lease is back', () => {
    const cluster = new Cluster({
      nodes: 3,
      resources: [primitive('vip', { kind: 'address' })],
    }).start();
    const { simulation } = cluster;
    const host = cluster.ownerOf('vip');
    const undo = cluster.faults.cutLink(0);
    const heal = cluster.faults.cutLink(1);
    cluster.run(1500);
    for (const back of [undo, heal]) back();
    const isShown = (): boolean => resourceViews(statusOf(cluster, host))[0]?.state === 'running';
    expect(simulation.waitFor(3000, isShown, 0.3)).toBe(true);
    expect(cluster.ownersOf('vip')).toHaveLength(1);
    cluster.untilWhole(5000);
    expect(statusOf(cluster, cluster.ownerOf('vip')).own).toBeUndefined();
  });

  it('shows the copy of a clone on its node all the time while that joins again', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const host = cluster.otherThan(cluster.leader());
    const before = statusOf(cluster, host).lease.incarnation;
    host.killAgent();
    cluster.run(1000);
    const heal = cluster.faults.isolate(host.index);
    cluster.run(2000);
    heal();
    const hasJoined = (): boolean => statusOf(cluster, host).lease.incarnation > before;
    expect(cluster.simulation.waitFor(5000, hasJoined, 5)).toBe(true);
    expect(ownRow(cluster, host)).toEqual(['cache']);
  });

  it('does not show a copy that it has stopped, and whose next probe never reached it', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const host = cluster.otherThan(cluster.leader());
    cluster.configure(() => ({ resources: [] }));
    cluster.run(2000);
    const heal = cluster.faults.isolate(host.index);
    cluster.configure(() => ({ resources: [cachesClone()] }));
    cluster.run(4000);
    heal();
    const isFalse = (): boolean =>
      resourceViews(statusOf(cluster, host)).some(({ runningOn }) => runningOn.includes(host.id)) &&
      cluster.simulation.world.running(host.index).length === 0;
    expect(cluster.simulation.waitFor(1000, isFalse, 1)).toBe(false);
  });

  it('does not say that a copy runs whose stop waits for the notices of lost nodes', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const { simulation } = cluster;
    const host = cluster.leader();
    cluster.configure(({ nodes }) => ({
      nodes: { ...nodes, [host.id]: { ...defaultNode, standby: true } },
    }));
    const isAnswered = (): boolean =>
      statusOf(cluster, host).facts.orders.some(({ answer }) => answer !== undefined);
    expect(simulation.waitFor(2000, isAnswered, 1)).toBe(true);
    for (const other of simulation.hosts) if (other !== host) other.powerOff();
    cluster.run(4000);
    const why = cluster.ask(host.index, { kind: 'why', resource: resourceId('cache') });
    const statement = expect.stringMatching(`; it does not run on ${host.id}$`);
    expect(why).toMatchObject({ explanation: { statement } });
  });

  it('does not show the copy of a new clone while it is probed', () => {
    const cluster = new Cluster({ nodes: 3, resources: [] }).start();
    const host = cluster.leader();
    cluster.configure(() => ({ resources: [cachesClone()] }));
    const isProbed = (): boolean =>
      statusOf(cluster, host).facts.orders.some(
        ({ action, node }) => action === 'probe' && node === host.id,
      );
    expect(cluster.simulation.waitFor(1000, isProbed, 1)).toBe(true);
    expect(ownRow(cluster, host)).toEqual([]);
  });

  it.each([
    ['runs', true],
    ['has died', false],
  ])(
    'shows as unknown a copy that %s, until the new agent of a node without a lease has probed it',
    (_, runs) => {
      const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
      const { simulation } = cluster;
      const host = cluster.otherThan(cluster.leader());
      const copy = simulation.world.running(host.index)[0] ?? expect.fail('no copy');
      cluster.faults.isolate(host.index);
      cluster.run(3000);
      host.quality = { ...host.quality, slowness: 20 };
      host.killAgent();
      if (!runs) simulation.world.kill(host.index, copy, false);
      const shown = () => {
        const status = statusOf(cluster, host);
        const { runningOn } =
          resourceViews(status).find(({ name }) => name === primitiveOf(copy)) ?? expect.fail();
        return [sightsOf(status).get(host.id), runningOn.includes(host.id)];
      };
      expect(simulation.waitFor(5000, () => cluster.status(host.index) !== undefined, 1)).toBe(
        true,
      );
      expect(shown()).toEqual(['unknown', false]);
      expect(simulation.waitFor(5000, () => shown()[0] === 'known', 10)).toBe(true);
      expect(shown()).toEqual(['known', runs]);
    },
  );

  it('shows no copy from before its boot on a node that ran alone and joins again', () => {
    const resources = [cachesClone(), frontGroup({ overlap: 'allowed' })];
    const cluster = new Cluster({ nodes: 2, resources }).start();
    const { simulation } = cluster;
    const voter = cluster.leader();
    const host = cluster.otherThan(voter);
    host.powerOff();
    cluster.run(2000);
    voter.powerOff();
    host.powerOn();
    cluster.run(5000);
    voter.powerOn();
    const runs = (): boolean =>
      simulation.world.running(host.index).some((id) => id.startsWith('cache'));
    const isShown = (): boolean => ownRow(cluster, host)?.includes('cache') === true;
    expect(simulation.waitFor(3000, () => runs() || isShown(), 3)).toBe(true);
    const { orders } = statusOf(cluster, host).facts;
    const isStarting = orders.some(
      ({ instance, action }) => action === 'start' && instance.startsWith('cache'),
    );
    expect(runs() || isStarting).toBe(true);
  });

  it('shows a warm standby all the time while its node goes on without a membership', () => {
    const resources = [frontGroup({ overlap: 'allowed' }, true)];
    const cluster = new Cluster({ nodes: 2, resources }).start();
    const host = cluster.otherThan(cluster.leader());
    const heal = cluster.faults.isolate(host.index);
    cluster.run(5000);
    heal();
    const isOut = (): boolean => statusOf(cluster, host).lease.incarnation === 0;
    expect(cluster.simulation.waitFor(2000, isOut, 0.05)).toBe(true);
    cluster.faults.isolate(host.index);
    const isHidden = (): boolean =>
      resourceViews(statusOf(cluster, host)).some(
        ({ name, state, nodes }) =>
          name === 'web' && state !== 'stopping' && !nodes.includes(host.id),
      );
    expect(cluster.simulation.waitFor(2000, isHidden, 2)).toBe(false);
    expect(statusOf(cluster, host).interim).toBeDefined();
  });

  it('shows what a node ran alone after its boot until that has ended', () => {
    const cluster = new Cluster({
      nodes: 2,
      level: 19, // From level 20 on, the join ends nothing.
      resources: [frontGroup({ overlap: 'allowed' })],
    }).start();
    const { simulation } = cluster;
    const voter = cluster.leader();
    const host = cluster.otherThan(voter);
    for (const each of [host, voter]) each.powerOff();
    host.powerOn();
    cluster.run(5000);
    simulation.world.setUnkillable(host.index, true);
    voter.powerOn();
    const isBack = (): boolean => statusOf(cluster, host).interim === undefined;
    expect(simulation.waitFor(3000, isBack, 5)).toBe(true);
    expect(ownRow(cluster, host)).toContain('web');
    const lease = problemsOf(statusOf(cluster, host)).find(({ code }) => code === 'lease-lost');
    expect(lease?.text).toMatch(/ except [^:]*web/);
  });

  it('does not say that another node runs nothing while its copies wait for their probe', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const leader = cluster.leader();
    const host = cluster.otherThan(leader);
    const heal = cluster.faults.isolate(host.index);
    cluster.run(2000);
    heal();
    const row = () => nodeViews(statusOf(cluster, leader)).find(({ node }) => node === host.id);
    expect(cluster.simulation.waitFor(5000, () => row()?.state === 'online', 5)).toBe(true);
    expect(row()?.runsUnknown).toBe(true);
    cluster.untilWhole(5000);
    expect([row()?.runs, row()?.runsUnknown]).toEqual([['cache'], undefined]);
  });

  it('does not show the former resources of a node that has booted and not joined yet', () => {
    const cluster = new Cluster({ nodes: 2, resources: [unit] }).start();
    const voter = cluster.leader();
    const host = cluster.otherThan(voter);
    voter.disk.quality = { syncMinMs: 8000, syncMaxMs: 8000 };
    host.powerOff();
    host.powerOn();
    cluster.run(2100);
    const row = nodeViews(statusOf(cluster, voter)).find(({ node }) => node === host.id);
    expect(row).toMatchObject({ state: 'online', runsUnknown: true });
  });

  it('shows no copy from before its boot on a node that was lost as soon as it had joined', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const leader = cluster.leader();
    const host = cluster.otherThan(leader);
    host.powerOff();
    cluster.run(3000);
    host.powerOn();
    const hasJoined = (): boolean =>
      statusOf(cluster, leader).facts.members.every(({ presence }) => presence === 'joined');
    const slow = cluster.faults.worsen({ ...calmPath, delayMs: 30 }, (_, to) => to === host.index);
    expect(cluster.simulation.waitFor(3000, hasJoined, 1)).toBe(true);
    const heal = cluster.faults.isolate(host.index);
    slow();
    cluster.run(5000);
    heal();
    const isFalse = (): boolean =>
      resourceViews(statusOf(cluster, host)).some(({ runningOn }) => runningOn.includes(host.id)) &&
      cluster.simulation.world.running(host.index).length === 0;
    expect(cluster.simulation.waitFor(2000, isFalse, 1)).toBe(false);
  });

  it('shows no copy from before its boot on a node whose agent restarts before the join', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const host = cluster.otherThan(cluster.leader());
    host.powerOff();
    cluster.run(3000);
    host.powerOn();
    const knowsLoss = (): boolean =>
      cluster.status(host.index)?.facts.members.some(({ presence }) => presence === 'down') ===
      true;
    expect(cluster.simulation.waitFor(3000, knowsLoss, 0.2)).toBe(true);
    cluster.faults.isolate(host.index);
    cluster.run(1000);
    host.killAgent();
    cluster.run(2000);
    expect(ownRow(cluster, host)).toEqual([]);
  });

  it('is not OK while a node that has restarted cannot join', () => {
    const cluster = new Cluster({ nodes: 3, resources: [unit] });
    const leader = cluster.start().leader();
    const host = cluster.otherThan(leader);
    const status = statusOf(cluster, leader);
    const peers = status.peers.map((peer) =>
      peer.node === host.id ? { ...peer, forMs: 500, isOutside: true as const } : peer,
    );
    expect(problemsOf({ ...status, peers })).toContainEqual(
      expect.objectContaining({ severity: 'warning', code: 'node-lost', about: host.id }),
    );
  });

  it('does not call failed what the node has restarted while it was alone', () => {
    const cluster = new Cluster({
      nodes: 2,
      options: { agentGraceMs: 60_000 }, // So the voter does not make way.
      resources: [frontGroup({ overlap: 'allowed' })],
    }).start();
    const voter = cluster.leader();
    const host = cluster.otherThan(voter);
    const move = { kind: 'move', resource: resourceId('front'), to: host.id, by: 'test' } as const;
    cluster.askAndWait(voter.index, move, 2000);
    cluster.run(2000);
    cluster.faults.cutOneWay(host.index, voter.index);
    voter.breakAgent(60_000); // So it does not declare the other node lost.
    cluster.run(2000);
    cluster.simulation.world.kill(host.index, instanceId('web'), true);
    cluster.run(1500);
    const state = () =>
      resourceViews(statusOf(cluster, host)).find(({ name }) => name === 'web')?.state;
    expect(state()).toBe('failed');
    const hear = cluster.faults.deafen(host.index);
    cluster.run(3000);
    hear();
    cluster.run(2000);
    expect([statusOf(cluster, host).interim, cluster.ownerOf('web')]).toEqual([undefined, host]);
    expect(state()).toBe('running');
    cluster.simulation.world.kill(host.index, instanceId('web'), true);
    cluster.run(1500);
    expect(state()).toBe('failed');
  });

  it('counts no other node before the first report of the heart', () => {
    const cluster = new Cluster({ nodes: 2, resources: [unit] }).start();
    const voter = cluster.leader();
    const status = statusOf(cluster, voter);
    const early = {
      ...status,
      peers: [],
      progress: [],
      raft: { ...status.raft, outdated: true as const },
    };
    expect(nodesInReach(early).map(({ node }) => node)).toEqual([voter.id]);
    expect(nodeViews(early).map(({ state }) => state)).toEqual(['online', 'silent']);
  });

  it('has the last order before the loss of the quorum also after a restart', () => {
    const stopped = { ...cachesClone(), meta: { targetRole: 'stopped' as const } };
    const cluster = new Cluster({ nodes: 3, resources: [stopped] }).start();
    const host = cluster.otherThan(cluster.leader());
    const { simulation } = cluster;
    const isOrdered = (): boolean =>
      statusOf(cluster, host).facts.orders.some(
        ({ node, action }) => node === host.id && action === 'start',
      );
    cluster.configure(() => ({ resources: [cachesClone()] }));
    expect(simulation.waitFor(1000, isOrdered, 0.05)).toBe(true);
    cluster.faults.isolate(host.index);
    cluster.run(4000);
    host.killAgent();
    cluster.run(2000);
    expect(simulation.world.running(host.index)).toHaveLength(1);
    expect(isOrdered()).toBe(true);
  });

  it('shows the end of a copy on a node that is no member', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const host = cluster.otherThan(cluster.leader());
    const { simulation } = cluster;
    const heal = cluster.faults.isolate(host.index);
    cluster.run(3000);
    heal();
    const isOutside = (): boolean => statusOf(cluster, host).lease.incarnation === 0;
    expect(simulation.waitFor(3000, isOutside, 0.1)).toBe(true);
    cluster.faults.isolate(host.index);
    cluster.run(3000);
    expect([isOutside(), ownRow(cluster, host)]).toEqual([true, ['cache']]);
    const [copy = expect.fail('no copy')] = simulation.world.running(host.index);
    simulation.world.kill(host.index, copy, true);
    cluster.run(2500);
    expect(ownRow(cluster, host)).toEqual([]);
  });

  it('does not show a copy that has died before the node joined again', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const host = cluster.otherThan(cluster.leader());
    const { world } = cluster.simulation;
    const heal = cluster.faults.isolate(host.index);
    world.kill(host.index, world.running(host.index)[0] ?? expect.fail('no copy'), true);
    cluster.run(4000);
    heal();
    const isShown = (): boolean => ownRow(cluster, host)?.includes('cache') === true;
    expect(cluster.simulation.waitFor(5000, isShown, 0.5)).toBe(true);
    expect(world.running(host.index)).toHaveLength(1);
  });

  it('shows the copy of a clone on a node that is cut off, and not after its reboot', () => {
    const cluster = new Cluster({ nodes: 3, resources: [cachesClone()] }).start();
    const host = cluster.host(0);
    cluster.faults.isolate(host.index);
    cluster.run(3000);
    expect(ownRow(cluster, host)).toEqual(['cache']);
    host.powerOff();
    host.powerOn();
    cluster.run(3000);
    expect(ownRow(cluster, host)).toEqual([]);
  });
});

describe('a node that keeps its lease while it is cut off from the leader', () => {
  it.each([
    ['to', ['known', 'known']],
    ['from', ['unknown', 'known']],
  ])('is known to the nodes that hear it, if packets %s it are lost', (direction, expected) => {
    const cluster = new Cluster({ nodes: 3, resources: [unit] }).start();
    const leader = cluster.leader();
    const host = cluster.otherThan(leader);
    const move = { kind: 'move', resource: unit.id, to: host.id, by: 'test' } as const;
    cluster.askAndWait(leader.index, move, 2000);
    cluster.run(2000);
    const sights = (): readonly (string | undefined)[] =>
      [leader, cluster.otherThan(leader, host)].map((asked) =>
        sightsOf(statusOf(cluster, asked)).get(host.id),
      );
    const [from, to] = direction === 'to' ? [leader, host] : [host, leader];
    const heal = cluster.faults.cutOneWay(from.index, to.index);
    cluster.run(2900);
    expect(statusOf(cluster, host).lease.standing).toBe(true);
    expect(sights()).toEqual(expected);
    heal();
    cluster.run(3000);
    expect(sights()).toEqual(['known', 'known']);
  });
});

describe('a node that was frozen', () => {
  it('does not count a peer that has lost its power meanwhile', () => {
    const cluster = new Cluster({ nodes: 2, resources: [unit] }).start();
    const voter = cluster.leader();
    const host = cluster.otherThan(voter);
    host.freeze();
    voter.powerOff();
    cluster.run(8000);
    host.thaw();
    cluster.run(50);
    expect(nodesInReach(statusOf(cluster, host)).map(({ node }) => node)).toEqual([host.id]);
  });

  it('counts its freeze into the silence of such a peer, also when it has stopped waiting', () => {
    const cluster = new Cluster({ nodes: 3, resources: [unit] }).start();
    const host = cluster.host(0);
    const peer = cluster.host(1);
    host.freeze();
    peer.powerOff();
    cluster.run(8000);
    host.thaw();
    for (let look = 0; look < 20; look += 1) {
      cluster.run(100);
      const report = statusOf(cluster, host).peers.find(({ node }) => node === peer.id);
      expect([report?.heard, (report?.forMs ?? 0) >= 8000]).toEqual([false, true]);
    }
  });

  it('hears a peer that works with its next heartbeat', () => {
    const cluster = new Cluster({ nodes: 2, resources: [unit] }).start();
    const voter = cluster.leader();
    voter.freeze();
    cluster.run(8000);
    voter.thaw();
    cluster.run(150);
    expect(statusOf(cluster, voter).peers).toMatchObject([{ heard: true }]);
  });
});
