import { describe, expect, it } from 'vitest';
import type { MetaConfig, PrimitiveConfig } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const db = instanceId('db');

/** A database that is looked for where it should not run. */
function lookedFor(meta: Partial<MetaConfig>): PrimitiveConfig {
  const { operations, ...rest } = primitive('db', { kind: 'process' }, meta);
  const look = { intervalMs: 3000, timeoutMs: 1000, depth: 0, role: 'stopped' } as const;
  return { ...rest, operations: { ...operations, monitors: [...operations.monitors, look] } };
}

/** Somebody starts it on a host, past the cluster. */
function startByHand(cluster: Cluster, host: number): void {
  expect(cluster.simulation.world.start(host, db, undefined, undefined)).toBe(true);
}

describe('what somebody starts by hand', () => {
  it('is found and stopped where it should run nowhere', () => {
    const resources = [lookedFor({ targetRole: 'stopped' })];
    const cluster = new Cluster({ seed: 61, nodes: 3, resources }).start();
    startByHand(cluster, 1);
    const isGone = (): boolean => cluster.ownersOf('db').length === 0;
    expect(cluster.simulation.waitFor(6000, isGone, 10)).toBe(true);
    cluster.calmly(() => cluster.run(10_000));
  });

  it('beside the copy that the cluster runs is found and stopped; that one goes on if asked for', () => {
    const resources = [lookedFor({ multiplyActive: 'stop-unexpected' })];
    const cluster = new Cluster({ seed: 62, nodes: 3, resources }).start();
    const owner = cluster.ownerOf('db');
    const other = cluster.otherThan(owner);
    cluster.simulation.world.excuse = () => true; // The cluster cannot prevent it.
    startByHand(cluster, other.index);
    const isAlone = (): boolean => !cluster.ownersOf('db').includes(other.index);
    expect(cluster.simulation.waitFor(6000, isAlone, 10)).toBe(true);
    cluster.run(5000);
    expect(cluster.ownersOf('db')).toEqual([owner.index]);
  });
});

it.each([0, 1, 2])(
  'the new address of a service that already runs on host %i starts there',
  (host) => {
    const cluster = new Cluster({ seed: 63, nodes: 3, resources: [] }).start();
    cluster.simulation.world.start(host, instanceId('web'), undefined, undefined);
    cluster.configure(() => ({ resources: [frontGroup()] }));
    cluster.run(5000);
    expect([cluster.ownersOf('vip'), cluster.ownersOf('web')]).toEqual([[host], [host]]);
  },
);
