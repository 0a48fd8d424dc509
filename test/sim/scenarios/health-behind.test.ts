import { describe, expect, it } from 'vitest';
import type { MetaConfig, ResourceConfig } from '../../../src/model/config.ts';
import { happeningText } from '../../../src/model/event-text.ts';
import { OUTAGE_LEVEL } from '../../../src/model/levels.ts';
import { FrontWatch, type HealthFaults, HealthHost, withHealth } from '../features/health.ts';
import { grayFaults, onAll, RECOVERY_MS } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape } from '../support/cluster.ts';

const ANSWER_MS = 5000;
const warm = withHealth(frontGroup({ overlap: 'allowed' }, true));
const cold = (meta: Partial<MetaConfig> = {}) => withHealth(frontGroup(meta));
const port = (host: Host) => host.ports.of(HealthHost);
const hangDisk = grayFaults['disk hangs'];

/** All resources run on the host with this number. In a pair, host 0 has the vote. */
function start(at: number, resources: readonly ResourceConfig[], shape: ClusterShape = {}) {
  const cluster = new Cluster({ nodes: 2, resources, ...shape }).start();
  const owner = cluster.host(at);
  for (const { id: resource } of resources)
    cluster.askAndWait(0, { kind: 'move', resource, to: owner.id, by: 'test' }, 1000);
  cluster.run(6000);
  expect(cluster.ownerOf('vip').id).toBe(owner.id);
  const { simulation } = cluster;
  const front = new FrontWatch(simulation);
  return { cluster, simulation, owner, other: cluster.otherThan(owner), front };
}

describe.each([0, 1])('a pair with a warm standby, and a disk that hangs on host %i', (at) => {
  it.each([0, 700, 1400])('answers within 5 s if the server hangs too (phase %i ms)', (ms) => {
    const { cluster, simulation, owner, other, front } = start(at, [warm]);
    cluster.run(ms);
    const repair = hangDisk(simulation, owner);
    port(owner).hang();
    const isMoved = () =>
      String(cluster.ownersOf('vip')) === `${other.index}` && port(other).serves;
    expect(simulation.waitFor(ANSWER_MS, isMoved, 5)).toBe(true);
    expect(simulation.waitFor(10_000, () => !isMoved(), 5)).toBe(false);
    repair();
    port(owner).resume();
    expect(simulation.waitFor(15_000, () => !isMoved(), 5)).toBe(false);
    cluster.untilWhole(10_000);
    expect(front.problems()).toEqual([]);
  });

  it.each<[string, HealthFaults, HealthFaults]>([
    ['the server answers', {}, {}],
    ['the other node cannot see', {}, { sight: 'blind' }],
    ['the other node has a wrong route', {}, { sight: 'wrong-route' }],
    ['only the node itself gets no answer', { sight: 'deceived' }, {}],
    ['the standby is as bad', { hasErrors: true }, { hasErrors: true }],
  ])('moves nothing if %s', (_name, own, others) => {
    const { cluster, simulation, owner, other } = start(at, [warm]);
    hangDisk(simulation, owner);
    cluster.run(5000);
    port(owner).faults = own;
    port(other).faults = others;
    expect(simulation.waitFor(12_000, () => String(cluster.ownersOf('vip')) !== `${at}`)).toBe(
      false,
    );
  });

  it('answers within 5 s also if the processors of the other node are saturated', () => {
    const { simulation, owner, other, front } = start(at, [warm]);
    port(other).faults = { isSaturated: true };
    hangDisk(simulation, owner);
    port(owner).hang();
    expect(front.untilServed(ANSWER_MS)).toBe(true);
  });

  it('restarts a server that hangs on the other node', () => {
    const { simulation, owner, other, front } = start(1 - at, [warm]);
    hangDisk(simulation, other);
    simulation.runFor(6000);
    port(owner).hang();
    expect(front.untilServed(RECOVERY_MS)).toBe(true);
  });
});

describe('a server that hangs on a node that is behind', () => {
  const local = withHealth(frontGroup(), { check: '127.0.0.1:80' });
  describe.each(['disk hangs', 'port blocked'] as const)('%s', (fault) => {
    it.each<[string, ResourceConfig, ClusterShape]>([
      ['three nodes', cold(), { nodes: 3 }],
      ['a shared witness', cold(), { nodes: 3, witness: true, sharedWitness: true }],
      ['a pair with fence devices', cold(), { protection: 'pair' }],
      ['a check that only its own node can make', local, { nodes: 3 }],
    ])('loses its clients with %s', (_name, resource, shape) => {
      const { cluster, simulation, owner, front } = start(1, [resource], shape);
      const repair = grayFaults[fault](simulation, owner);
      cluster.run(3000);
      port(owner).hang();
      expect(front.untilServed(RECOVERY_MS)).toBe(true);
      expect(front.events.map(happeningText).join()).toMatch(/bravo is lost: .*, and /);
      repair();
      cluster.untilWhole(40_000);
    });
  });

  it.each<[string, number, readonly ResourceConfig[]]>([
    ['its patience', 15_000, [cold({ patienceMs: 15_000 })]],
    ['agent-grace, if more would stop', 5000, [warm, primitive('db', { kind: 'process' })]],
  ])('gets %s', (_name, ms, resources) => {
    const { cluster, simulation, owner, front } = start(1, resources, { nodes: 3 });
    hangDisk(simulation, owner);
    port(owner).hang();
    cluster.calmly(() => cluster.run(ms));
    expect(front.untilServed(ANSWER_MS)).toBe(true);
  });

  it('is reported, and stays while a command holds the guard', () => {
    const { cluster, simulation, owner, front } = start(1, [warm], { nodes: 3 });
    const hold = { kind: 'disruption', id: '1', by: 'test' } as const;
    cluster.askAndWait(0, { ...hold, what: 'drill charlie' }, 1000);
    grayFaults['port blocked'](simulation, owner);
    port(owner).hang();
    cluster.calmly(() => cluster.run(RECOVERY_MS));
    expect(front.problems()).toMatchObject([{ severity: 'critical' }]);
    cluster.askAndWait(0, { ...hold, what: undefined }, 1000);
    expect(front.untilServed(2000)).toBe(true);
  });

  it('stays while one other node gets answers', () => {
    const { cluster, simulation, owner, other } = start(1, [warm], { nodes: 3 });
    hangDisk(simulation, owner);
    cluster.run(5000);
    port(other).faults = { sight: 'deceived' };
    cluster.run(12_000);
    expect(cluster.ownersOf('vip')).toEqual([1]);
  });

  it.each([0, 1])('stays on host %i while all disks hang, and afterwards', (at) => {
    const { cluster, simulation, owner, front } = start(at, [cold({ overlap: 'allowed' })]);
    const repair = onAll(simulation, hangDisk);
    port(owner).hang();
    cluster.calmly(() => cluster.run(10_000));
    port(owner).resume();
    repair();
    cluster.run(5000);
    expect([front.starts('vip'), port(owner).serves]).toEqual([[], true]);
  });

  it('stays until an upgrade is finished', () => {
    const { cluster, simulation, owner } = start(1, [warm], { level: OUTAGE_LEVEL - 1 });
    hangDisk(simulation, owner);
    port(owner).hang();
    cluster.calmly(() => cluster.run(10_000));
  });
});
