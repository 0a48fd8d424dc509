import { describe, expect, it } from 'vitest';
import type { Host } from '../host.ts';
import { Cluster, services } from '../support/cluster.ts';

/** D, the delay of the one that runs less, devices, commits, starts. */
const FENCED_MS = 12_000;

/** Two nodes that both vote and hold each other's pledge. */
function pair(seed: number, twoHistories = false): Cluster {
  const cluster = new Cluster({ seed, nodes: 2, protection: 'pair', twoHistories });
  cluster.start();
  const isReady = (): boolean =>
    [0, 1].every((host) => cluster.status(host)?.twoNode?.why.kind === 'pledged');
  expect(cluster.simulation.waitFor(10_000, isReady, 50)).toBe(true);
  return cluster;
}

function whyOf(cluster: Cluster, host: Host): string | undefined {
  return cluster.status(host.index)?.twoNode?.why.kind;
}

/** Both ends of all cables. */
function cutAll(cluster: Cluster): () => void {
  return cluster.faults.partition([0]);
}

describe('two nodes', () => {
  it('the one without services goes on alone when the other one loses its power', () => {
    const cluster = pair(1);
    const owner = cluster.ownerOf('web');
    owner.powerOff();
    cluster.untilActive(services, FENCED_MS);
    const other = cluster.otherThan(owner);
    expect(cluster.ownerOf('web')).toBe(other);
    expect(whyOf(cluster, other)).toBe('alone');
  });

  it('with all links cut the one with the services fences the other, and nothing stops', () => {
    for (let seed = 1; seed <= 10; seed += 1) {
      const cluster = pair(seed);
      const owner = cluster.ownerOf('web');
      const other = cluster.otherThan(owner);
      cutAll(cluster);
      const isAlone = (): boolean => whyOf(cluster, owner) === 'alone';
      expect(cluster.simulation.waitFor(FENCED_MS, isAlone, 50)).toBe(true);
      expect(cluster.ownerOf('web')).toBe(owner);
      expect(whyOf(cluster, other)).not.toBe('alone');
    }
  });

  it('the fenced one boots, waits while the links are cut, and is a voter again once they are not', () => {
    const cluster = pair(3);
    const owner = cluster.ownerOf('web');
    const other = cluster.otherThan(owner);
    const heal = cutAll(cluster);
    cluster.run(40_000);
    expect(whyOf(cluster, owner)).toBe('alone');
    expect(other.powered).toBe(true);
    expect(whyOf(cluster, other)).toBe('no-pledge');
    expect(cluster.ownersOf('web')).toEqual([owner.index]);
    heal();
    cluster.untilWhole(20_000);
    const isReady = (): boolean => whyOf(cluster, other) === 'pledged';
    expect(cluster.simulation.waitFor(10_000, isReady, 50)).toBe(true);
  });

  it('devices that do not answer leave both as they are: what runs goes on, nothing starts twice', () => {
    const cluster = pair(4);
    const owner = cluster.ownerOf('web');
    for (const { id } of cluster.simulation.hosts) {
      cluster.simulation.devices.setMode(`power-${id}`, 'refuses');
    }
    const heal = cutAll(cluster);
    cluster.run(60_000);
    expect(cluster.ownersOf('web')).toEqual([owner.index]);
    expect(whyOf(cluster, owner)).toBe('fencing');
    heal();
    cluster.untilWhole(20_000);
    expect(cluster.ownersOf('web')).toEqual([owner.index]);
  });

  it('each boots alone and waits for the other; together they go on', () => {
    const cluster = pair(5);
    for (const host of cluster.simulation.hosts) host.powerOff();
    cluster.host(1).powerOn();
    cluster.run(30_000);
    expect(cluster.ownersOf('web')).toEqual([]);
    expect(whyOf(cluster, cluster.host(1))).toBe('no-pledge');
    cluster.host(0).powerOn();
    cluster.untilWhole(20_000);
  });

  it('who was alone waits after a boot as well, until the other one says that it is not', () => {
    const cluster = pair(6);
    const gone = cluster.host(0);
    const alone = cluster.host(1);
    gone.powerOff();
    cluster.untilActive(services, FENCED_MS);
    cluster.run(1000);
    gone.powerOff();
    alone.powerOff();
    alone.powerOn();
    cluster.run(20_000);
    expect(whyOf(cluster, alone)).toBe('waits');
    gone.powerOn();
    cluster.untilWhole(30_000);
  });

  it('an override lets one go on whose peer is off for good, and is refused while that is heard', () => {
    const cluster = pair(7);
    const gone = cluster.host(0);
    const left = cluster.host(1);
    const override = { kind: 'override', peer: gone.id, by: 'root' } as const;
    expect(cluster.ask(left.index, override)).toMatchObject({ kind: 'error', code: 'unsafe' });
    gone.powerOff();
    left.powerOff();
    left.powerOn();
    cluster.run(5000);
    expect(cluster.ask(left.index, override)).toMatchObject({ kind: 'done', changed: true });
    cluster.untilActive(services, 10_000);
    expect(whyOf(cluster, left)).toBe('alone');
  });

  it('one that had gone on alone does not begin again beside one that a person told to', () => {
    const cluster = pair(8, true);
    const former = cluster.ownerOf('web');
    const told = cluster.otherThan(former);
    const heal = cutAll(cluster);
    cluster.run(20_000);
    expect(whyOf(cluster, former)).toBe('alone');
    former.powerOff();
    const override = { kind: 'override', peer: former.id, by: 'root' } as const;
    expect(cluster.ask(told.index, override)).toMatchObject({ kind: 'done' });
    cluster.untilActive(services, 10_000);
    heal();
    former.powerOn();
    cluster.run(20_000);
    expect(whyOf(cluster, former)).toBe('other-history');
    expect(cluster.ownersOf('web')).toEqual([told.index]);
  });
});
