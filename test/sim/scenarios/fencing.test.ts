import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { ApiRequest } from '../../../src/api/requests.ts';
import type { FenceRequest } from '../../../src/model/fencing/fencing.ts';
import { resourceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { simulatedDevices } from '../fence-devices.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { hostNames, primitive } from '../sample-cluster.ts';
import { harmlessResource } from '../simulation.ts';
import { Cluster, services } from '../support/cluster.ts';

/** D, S and what devices, commits and starts may take. */
const FENCED_MS = 3500;

/** The newest request about a host, as another one knows it. */
function requestOf(cluster: Cluster, host: Host): FenceRequest | undefined {
  const status = cluster.status(cluster.otherThan(host).index);
  return status?.fencing?.status.requests.findLast(({ node }) => node === host.id);
}

function settled(cluster: Cluster): Cluster {
  cluster.start();
  cluster.run(10_000); // R8: hearts that have just started promise nothing.
  return cluster;
}

/** Its agents fail to stop the database, and so does force. */
function cannotStop(host: Host): void {
  const isStop = ({ instance, action }: Operation): boolean =>
    instance === 'db' && (action === 'stop' || action === 'kill');
  const end = { exitCode: 1, reason: 'device or resource busy' };
  host.quality = { ...goodAgents, broken: (operation) => (isStop(operation) ? end : undefined) };
}

function moveOf(resource: string, cluster: Cluster, from: Host): ApiRequest {
  const to = cluster.otherThan(from).id;
  return { kind: 'move', resource: resourceId(resource), to, by: 'test' };
}

describe('fencing', () => {
  it('a frozen host loses its power before what it ran starts elsewhere', () => {
    const cluster = settled(new Cluster({ seed: 31, protection: 'fencing' }));
    const owner = cluster.ownerOf('db');
    owner.freeze();
    cluster.run(FENCED_MS);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    expect(cluster.ownerOf('db')).not.toBe(owner);
    expect(cluster.limits()).toEqual([]);
    cluster.untilWhole(20_000);
  });

  it('while its device refuses nothing starts elsewhere; mended, it goes on by itself', () => {
    const cluster = settled(new Cluster({ seed: 32, protection: 'fencing' }));
    const owner = cluster.ownerOf('db');
    cluster.simulation.devices.setMode(`power-${owner.id}`, 'refuses');
    owner.powerOff();
    cluster.run(20_000);
    expect(cluster.ownersOf('db')).toEqual([]);
    const tried = requestOf(cluster, owner)?.tries.findLast(({ end }) => end !== undefined);
    expect(tried?.end?.reason).toMatch(/wrong password/);
    cluster.simulation.devices.heal();
    cluster.untilActive(services, 15_000);
    expect(['proven', 'over']).toContain(requestOf(cluster, owner)?.phase);
  });

  it.each(['lease', 'fencing'] as const)(
    'removing a node is no proof that it is off (takeover: %s)',
    (protection) => {
      const resources = [harmlessResource, 'db'].map((id) => primitive(id, { kind: 'process' }));
      const cluster = settled(new Cluster({ seed: 32, protection, resources }));
      const owner = cluster.ownerOf('db');
      const ask = (request: ApiRequest) =>
        cluster.askAndWait(cluster.otherThan(owner).index, request, 5000);
      const node = { node: owner.id, by: 'ann' };
      const removal = { kind: 'remove-node', ...node, newDatagramSecret: undefined } as const;
      cluster.simulation.devices.setMode(`power-${owner.id}`, 'refuses');
      owner.freeze();
      cluster.run(20_000);
      expect(ask(removal)).toMatchObject({
        code: 'unsafe',
        message: `node ${owner.id} is not confirmed to be off, and may still run db`,
        hint: `once it is off: holdfast fence confirm ${owner.id}`,
      });
      owner.powerOff();
      expect(ask({ kind: 'fence-confirm', ...node })?.kind).toBe('done');
      expect(ask(removal)?.kind).toBe('done');
    },
  );

  it('a lost witness can be removed without a proof, because it runs nothing', () => {
    const resources = [primitive(harmlessResource, { kind: 'process' })];
    const cluster = settled(new Cluster({ protection: 'fencing', resources, witness: true }));
    const witness = cluster.host(4);
    cluster.simulation.devices.setMode(`power-${witness.id}`, 'refuses');
    witness.powerOff();
    cluster.run(30_000);
    const removal = { node: witness.id, newDatagramSecret: undefined, by: 'ann' };
    expect(cluster.askAndWait(0, { kind: 'remove-node', ...removal }, 5000)?.kind).toBe('done');
  });

  it('a leader that dies while a device works is followed by one that goes on', () => {
    const cluster = settled(new Cluster({ seed: 33, protection: 'fencing' }));
    const leader = cluster.leader();
    const victim = cluster.otherThan(leader);
    cluster.simulation.devices.setMode(`power-${victim.id}`, 'slow');
    victim.freeze();
    cluster.run(1000);
    leader.powerOff();
    cluster.run(25_000);
    expect(victim.frozen).toBe(false);
    // Several rounds: a slow device does not always answer in time.
    cluster.untilWhole(90_000);
  });

  it('with a lease that need not be held, a network that fails for all stops nothing and fences nobody', () => {
    const cluster = settled(new Cluster({ seed: 34, protection: 'keep' }));
    const owner = cluster.ownerOf('db');
    const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
    cluster.run(20_000);
    expect(cluster.ownerOf('db')).toBe(owner);
    expect(owner.powered).toBe(true);
    for (const heal of heals) heal();
    cluster.untilWhole(20_000);
    expect(cluster.ownerOf('db')).toBe(owner);
    expect(cluster.simulation.hosts.every((host) => host.powered)).toBe(true);
  });

  it('with a lease that need not be held, a host that is cut off runs on until it is switched off', () => {
    const cluster = settled(new Cluster({ seed: 35, protection: 'keep' }));
    const owner = cluster.ownerOf('db');
    cluster.simulation.devices.setMode(`power-${owner.id}`, 'half');
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(15_000);
    expect(cluster.ownersOf('db')).toEqual([owner.index]);
    cluster.simulation.devices.heal();
    cluster.run(25_000);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    expect(cluster.ownerOf('db')).not.toBe(owner);
    heal();
    cluster.untilWhole(20_000);
  });

  it('what is kept without a lease runs on alone until its host is switched off, and all else moves in time', () => {
    const cluster = settled(new Cluster({ seed: 36, nodes: 5, protection: 'lease' }));
    const owner = cluster.ownerOf('db');
    const move = { kind: 'move', resource: resourceId('front'), to: owner.id, by: 'test' } as const;
    expect(cluster.askAndWait(owner.index, move, 5000)?.kind).toBe('done');
    cluster.run(5000);
    expect(cluster.ownerOf('web')).toBe(owner);
    cluster.simulation.devices.setMode(`power-${owner.id}`, 'half');
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(15_000);
    expect(cluster.ownersOf('db')).toEqual([owner.index]);
    expect(cluster.ownersOf('web')).toHaveLength(1);
    expect(cluster.ownerOf('web')).not.toBe(owner);
    cluster.simulation.devices.heal();
    cluster.run(25_000);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    expect(cluster.ownerOf('db')).not.toBe(owner);
    heal();
    cluster.untilWhole(20_000);
  });

  it('what is kept is put down before its node joins again, though nobody could switch it off', () => {
    const cluster = settled(new Cluster({ seed: 37, nodes: 5, protection: 'lease' }));
    const owner = cluster.ownerOf('db');
    cluster.simulation.devices.setMode(`power-${owner.id}`, 'refuses');
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(10_000);
    expect(cluster.ownersOf('db')).toEqual([owner.index]);
    heal();
    cluster.untilWhole(20_000);
    expect(owner.powered).toBe(true);
    expect(cluster.ownersOf('db')).toHaveLength(1);
  });

  it('a device that cuts off storage lets each host in, in each of its incarnations, before it runs anything', () => {
    const [device] = simulatedDevices(hostNames);
    if (device === undefined) throw new Error('no device');
    const targets = hostNames.slice(0, 3).map((node) => ({ node, plug: node }));
    const disk = { ...device, id: 'disk', targets, unfences: true } as const;
    const cluster = new Cluster({ seed: 39, nodes: 3, protection: 'fencing', devices: [disk] });
    const { devices } = cluster.simulation;
    devices.setMode('disk', 'refuses');
    cluster.simulation.powerOnAll();
    cluster.run(15_000);
    expect(cluster.ownersOf('db')).toEqual([]);
    const told = problemsOf(cluster.status(0) ?? expect.fail('no status')).map(({ text }) => text);
    expect(told).toContainEqual(expect.stringMatching(/must be unfenced.*so db does not run/));
    devices.heal();
    cluster.untilWhole(70_000);
    const owner = cluster.ownerOf('db');
    const letIn = (): string | undefined => {
      const status = cluster.status(cluster.otherThan(owner).index);
      const member = status?.facts.members.find(({ node }) => node === owner.id);
      return member?.presence === 'joined' ? member.attributes?.['#unfenced-disk'] : undefined;
    };
    const before = letIn();
    expect(before).toBeDefined();
    owner.powerOff();
    const isOut = (): boolean => letIn() === undefined;
    expect(cluster.simulation.waitFor(FENCED_MS, isOut, 10)).toBe(true);
    cluster.untilWhole(70_000);
    // The cluster is whole without that host, which may still wait for its device.
    const isInOrRuns = (): boolean =>
      !isOut() || cluster.simulation.world.running(owner.index).length > 0;
    expect(cluster.simulation.waitFor(FENCED_MS, isInOrRuns, 1)).toBe(true);
    expect(letIn()).toBe(before);
  });

  it('a node that is fenced by hand stops immediately, though its device does nothing', () => {
    const cluster = settled(new Cluster({ seed: 36, protection: 'fencing' }));
    const owner = cluster.ownerOf('db');
    cluster.simulation.devices.setMode(`power-${owner.id}`, 'half');
    const asked = cluster.otherThan(owner).index;
    const request = { kind: 'fence', node: owner.id, action: 'off', by: 'test' } as const;
    expect(cluster.askAndWait(asked, request, 2000)).toMatchObject({ kind: 'done', changed: true });
    cluster.run(1500);
    expect(cluster.ownersOf('db')).not.toContain(owner.index);
  });

  it('a node on which something cannot be stopped is fenced, and it runs again', () => {
    const cluster = settled(new Cluster({ seed: 38, protection: 'fencing' }));
    const owner = cluster.ownerOf('db');
    cannotStop(owner);
    const asked = cluster.otherThan(owner).index;
    expect(cluster.askAndWait(asked, moveOf('db', cluster, owner), 2000)?.kind).toBe('done');
    cluster.run(FENCED_MS);
    expect(requestOf(cluster, owner)?.cause).toEqual({ kind: 'stop-failed', instance: 'db' });
    expect(requestOf(cluster, owner)?.off).toEqual([`power-${owner.id}`]);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    owner.healAgents();
    cluster.untilWhole(20_000);
    expect(cluster.status(asked)?.facts.instances.some((item) => item.blocked)).toBe(false);
  });

  it('without a device what cannot be stopped stays where it is, and starts nowhere else', () => {
    const cluster = settled(new Cluster({ seed: 39 }));
    const owner = cluster.ownerOf('db');
    cannotStop(owner);
    const asked = cluster.otherThan(owner).index;
    expect(cluster.askAndWait(asked, moveOf('db', cluster, owner), 2000)?.kind).toBe('done');
    cluster.run(15_000);
    expect(cluster.ownersOf('db')).toEqual([owner.index]);
    const status = cluster.status(asked);
    const told = status === undefined ? [] : problemsOf(status);
    expect(told.find(({ code }) => code === 'resource-blocked')).toMatchObject({
      about: 'db',
      text: expect.stringContaining(`no fence device can fence ${owner.id}`),
      next: 'holdfast resource cleanup db',
    });
    owner.healAgents();
    const cleanup = { kind: 'cleanup', resource: undefined, node: undefined, by: 'test' } as const;
    cluster.askAndWait(asked, cleanup, 2000);
    cluster.untilWhole(20_000);
  });

  it('a watchdog resets a frozen host before what it ran starts elsewhere', () => {
    const cluster = settled(new Cluster({ seed: 37, protection: 'watchdog' }));
    const owner = cluster.ownerOf('db');
    owner.freeze();
    cluster.run(5000);
    expect(owner.frozen).toBe(false);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    expect(cluster.limits()).toEqual([]);
    cluster.untilWhole(20_000);
  });
});
