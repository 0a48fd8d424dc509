import { describe, expect, it } from 'vitest';
import { resourceId } from '../../../src/model/ids.ts';
import { Cluster, services } from '../support/cluster.ts';

const cutMs = 4000;

describe('in maintenance', () => {
  it('what a cut of its node stopped runs there again when the network is back', () => {
    const cluster = new Cluster({ seed: 41 }).start();
    cluster.configure((config) => ({ options: { ...config.options, maintenance: true } }));
    const owner = cluster.ownerOf('web');
    const other = cluster.ownerOf('db');
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(cutMs);
    expect(cluster.ownersOf('web')).toEqual([]);
    heal();
    cluster.untilActive(services, 10_000);
    expect([cluster.ownerOf('web'), cluster.ownerOf('db')]).toEqual([owner, other]);
  });

  it('what the loss of the only switch stopped runs again where it ran', () => {
    const cluster = new Cluster({ seed: 42 }).start();
    cluster.configure((config) => ({ options: { ...config.options, maintenance: true } }));
    const owners = services.map((name) => cluster.ownerOf(name));
    const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
    cluster.run(cutMs);
    expect(services.flatMap((name) => cluster.ownersOf(name))).toEqual([]);
    for (const heal of heals) heal();
    cluster.untilActive(services, 15_000);
    expect(services.map((name) => cluster.ownerOf(name))).toEqual(owners);
  });

  it('an unmanaged resource is started again, too', () => {
    const cluster = new Cluster({ seed: 43 }).start();
    cluster.configure((config) => ({
      resources: config.resources.map((resource) =>
        resource.id === resourceId('db')
          ? { ...resource, meta: { ...resource.meta, managed: false } }
          : resource,
      ),
    }));
    const owner = cluster.ownerOf('db');
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(cutMs);
    heal();
    cluster.untilActive(['db'], 10_000);
    expect(cluster.ownerOf('db')).toBe(owner);
  });

  it('what a crash of holdfast has stopped runs there again', () => {
    const cluster = new Cluster({ seed: 45 }).start();
    cluster.configure((config) => ({ options: { ...config.options, maintenance: true } }));
    const owner = cluster.ownerOf('web');
    owner.killHeart(8000);
    cluster.run(7000);
    expect(cluster.ownersOf('vip')).toEqual([]);
    cluster.untilActive(services, 15_000);
    expect(cluster.ownerOf('web')).toBe(owner);
  });

  it('nothing is started after a power-off of its node', () => {
    const cluster = new Cluster({ seed: 44 }).start();
    cluster.configure((config) => ({ options: { ...config.options, maintenance: true } }));
    const owner = cluster.ownerOf('db');
    owner.powerOff();
    cluster.run(cutMs);
    owner.powerOn();
    cluster.run(10_000);
    expect(cluster.ownersOf('db')).toEqual([]);
  });
});
