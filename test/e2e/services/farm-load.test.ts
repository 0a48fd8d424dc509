import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TestCluster } from '../cluster.ts';
import { farmCluster } from '../farm-cluster.ts';
import {
  backEndKilled,
  backEndStopped,
  balancerLost,
  manyAdded,
  timeToFirstClient,
} from '../farm-scenarios.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await farmCluster('farms-load');
}, 300_000);
afterAll(() => cluster?.down());

describe('a farm under load', { timeout: 600_000 }, () => {
  it('loses no request with a back end', async () => {
    expect((await backEndKilled(cluster)).failures).toEqual({});
    expect((await backEndStopped(cluster)).failures).toEqual({});
  });

  it('cuts no websocket while 100 back ends are added and removed, in one process', async () => {
    const { failures, cut, workers, answers } = await manyAdded(cluster, 100);
    expect({ failures, cut, workers }).toEqual({ failures: {}, cut: 0, workers: 1 });
    expect(Object.keys(answers).length).toBeGreaterThan(10);
  });

  it('serves clients from a new back end, and from the other balancer', async () => {
    expect(await timeToFirstClient(cluster, 9500)).not.toBe(Number.POSITIVE_INFINITY);
    // It throws unless the address answers again.
    await balancerLost(cluster);
  });
});
