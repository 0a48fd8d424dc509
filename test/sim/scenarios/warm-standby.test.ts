import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { ResourceConfig } from '../../../src/model/config.ts';
import { type InstanceId, primitiveOf } from '../../../src/model/ids.ts';
import { mildFaults } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { cachesClone, frontGroup } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

/** The rest of the lease, and nothing else. */
const TAKEOVER_LIMIT_MS = 515;
/** A node that boots listens for the other one for three seconds. */
const BOOT_LIMIT_MS = 5000;

const front = (isWarm: boolean): readonly ResourceConfig[] => [
  frontGroup({ overlap: 'allowed' }, isWarm),
];

/** Two nodes of which one votes; the voter has the address. */
function pair(seed: number): { cluster: Cluster; voter: Host; other: Host } {
  const cluster = new Cluster({ seed, nodes: 2, resources: front(true) }).start();
  const voter = cluster.leader();
  expect(cluster.ownerOf('vip')).toBe(voter);
  return { cluster, voter, other: cluster.otherThan(voter) };
}

function webOn(cluster: Cluster, host: Host): readonly InstanceId[] {
  return cluster.simulation.world.running(host.index).filter((it) => primitiveOf(it) === 'web');
}

function killWeb(cluster: Cluster, host: Host): void {
  for (const web of webOn(cluster, host)) cluster.simulation.world.kill(host.index, web, true);
}

/** Waits until a host has the address and a web server. */
function untilServed(cluster: Cluster, withinMs: number): void {
  const isServed = (): boolean =>
    cluster.ownersOf('vip').some((index) => webOn(cluster, cluster.host(index)).length > 0);
  expect(cluster.simulation.waitFor(withinMs, isServed, 1), 'served').toBe(true);
}

describe('a warm standby', () => {
  it.each([1, 2])('serves as soon as the lease of the only voter has ended (seed %i)', (seed) => {
    const { cluster, voter } = pair(seed);
    voter.powerOff();
    untilServed(cluster, TAKEOVER_LIMIT_MS);
    cluster.run(5000);
    voter.powerOn();
    cluster.untilWhole(20_000);
  });

  it('has a problem for as long as a slow log keeps its address from all nodes', () => {
    const { cluster, voter } = pair(1);
    mildFaults['disk takes seconds'](cluster.simulation, voter);
    killWeb(cluster, voter);
    const isAway = () => cluster.ownersOf('vip').length === 0;
    expect(cluster.simulation.waitFor(20_000, isAway, 100)).toBe(true);
    const isBack = () => {
      if (!isAway()) return true;
      const problems = problemsOf(statusOf(cluster, voter));
      expect(problems.filter(({ code }) => code.startsWith('resource-'))).not.toEqual([]);
      return false;
    };
    expect(cluster.simulation.waitFor(20_000, isBack, 100)).toBe(true);
    cluster.run(20_000);
    expect(problemsOf(statusOf(cluster, voter)).map(({ about }) => about)).not.toContain('vip');
  });

  it.each([
    ['a standby server', front(true)],
    ['a copy of a clone', [cachesClone()]],
  ])('has a problem for as long as a slow log keeps %s from starting again', (_, resources) => {
    const cluster = new Cluster({ seed: 1, nodes: 2, resources }).start();
    const voter = cluster.leader();
    const other = cluster.otherThan(voter);
    const { world } = cluster.simulation;
    const copies = () => world.running(other.index);
    const outages = ['resource-failed', 'resource-not-running'];
    const isReported = (host: Host) =>
      problemsOf(statusOf(cluster, host)).some(({ code }) => outages.includes(code));
    mildFaults['disk takes seconds'](cluster.simulation, voter);
    // A node can repair a first death without the log.
    for (const _death of [1, 2]) {
      const [copy] = copies();
      world.kill(other.index, copy, true);
      expect(cluster.simulation.waitFor(20_000, () => isReported(other), 10)).toBe(true);
      const isBack = () => {
        if (copies().includes(copy)) return true;
        expect(isReported(other)).toBe(true);
        return false;
      };
      expect(cluster.simulation.waitFor(60_000, isBack, 100)).toBe(true);
      cluster.run(20_000);
      expect([voter, other].map(isReported)).toEqual([false, false]);
    }
  });

  it('is restarted on a node that continues alone', () => {
    const { cluster, voter, other } = pair(3);
    voter.powerOff();
    cluster.run(3000);
    killWeb(cluster, other);
    expect(webOn(cluster, other)).toEqual([]);
    untilServed(cluster, 1000);
    voter.powerOn();
    cluster.untilWhole(20_000);
    expect(cluster.ownerOf('vip')).toBe(other);
  });

  it('starts on a node without a vote that boots alone', () => {
    const { cluster, voter, other } = pair(4);
    voter.powerOff();
    other.powerOff();
    other.powerOn();
    untilServed(cluster, BOOT_LIMIT_MS);
    voter.powerOn();
    cluster.untilWhole(20_000);
    expect(webOn(cluster, other)).toHaveLength(1);
  });

  it('takes the address from a server whose restart is slow', () => {
    const { cluster, voter, other } = pair(5);
    voter.quality = { ...goodAgents, slowness: 30 };
    killWeb(cluster, voter);
    cluster.simulation.waitFor(4000, () => cluster.ownersOf('vip').includes(other.index), 1);
    expect(cluster.ownerOf('vip')).toBe(other);
    voter.quality = goodAgents;
    cluster.untilWhole(20_000);
    expect(cluster.ownerOf('vip')).toBe(other);
  });

  it('is switched off and on for a running group, which keeps its address', () => {
    const { cluster, voter, other } = pair(6);
    for (const isWarm of [false, true]) {
      cluster.configure(() => ({ resources: front(isWarm) }));
      cluster.run(3000);
      cluster.untilWhole(5000);
      expect(cluster.ownerOf('vip')).toBe(voter);
      expect(webOn(cluster, voter)).toHaveLength(1);
      expect(webOn(cluster, other)).toHaveLength(isWarm ? 1 : 0);
    }
  });

  it('is stopped on a node that was cut off while it was switched off', () => {
    const cluster = new Cluster({ seed: 7, nodes: 3, resources: front(true) }).start();
    const away = cluster.otherThan(cluster.leader(), cluster.ownerOf('vip'));
    const heal = cluster.faults.isolate(away.index);
    cluster.run(5000);
    cluster.configure(() => ({ resources: front(false) }));
    cluster.run(3000);
    expect(webOn(cluster, away)).toHaveLength(1);
    heal();
    cluster.untilWhole(20_000);
    expect(webOn(cluster, away)).toEqual([]);
  });
});
