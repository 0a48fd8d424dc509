import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { type CloneConfig, defaultMeta } from '../../../src/model/config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import type { Host } from '../host.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';
import { CopyChecker } from '../support/copy-checker.ts';

const AFTER_MS = 20_000;
/** For a lost node to be noticed, and for the starts and stops that follow. */
const REACTS_MS = 12_000;

const database: CloneConfig = {
  kind: 'clone',
  id: resourceId('database'),
  of: primitive('db', { kind: 'process' }),
  max: 2,
  maxPerNode: 1,
  interleave: true,
  replaceAfterMs: AFTER_MS,
  meta: defaultMeta,
};

function databaseCluster(seed: number): { cluster: Cluster; copies: CopyChecker } {
  const copies = new CopyChecker(database);
  const cluster = new Cluster({ seed, resources: [database], observers: [copies] }).start();
  expect(copies.active.size).toBe(2);
  return { cluster, copies };
}

/** The hosts with a copy. */
function holders(cluster: Cluster, copies: CopyChecker): readonly Host[] {
  return [...copies.active].map((index) => cluster.host(index));
}

describe('copies with data', () => {
  it('wait for a node that restarts, and are replaced after a lasting loss', () => {
    const { cluster, copies } = databaseCluster(41);
    const before = [...copies.active];
    const [lost] = holders(cluster, copies);
    if (lost === undefined) throw new Error('no copy runs');
    lost.powerOff();
    cluster.run(AFTER_MS / 2);
    expect(copies.active.size).toBe(1);
    lost.powerOn();
    cluster.run(REACTS_MS);
    expect([...copies.active].sort()).toEqual(before.sort());
    cluster.run(60_000);
    lost.powerOff();
    cluster.run(AFTER_MS + REACTS_MS);
    expect(copies.active.size).toBe(2);
    const after = [...copies.active].sort();
    cluster.calmly(() => {
      lost.powerOn();
      cluster.run(REACTS_MS);
    });
    expect([...copies.active].sort()).toEqual(after);
  });

  it('are not replaced while the only source has failed unnoticed, during a loss of the quorum', () => {
    const { cluster, copies } = databaseCluster(1);
    const [first, last] = holders(cluster, copies);
    const voter = cluster.simulation.hosts.find(({ index }) => !copies.active.has(index));
    if (first === undefined || last === undefined || voter === undefined)
      throw new Error('no hosts');
    first.powerOff();
    cluster.run(3000);
    last.powerOff();
    voter.powerOff();
    cluster.run(AFTER_MS * 2);
    voter.powerOn();
    cluster.run(REACTS_MS);
    expect(copies.active.size).toBe(0);
    last.powerOn();
    cluster.run(AFTER_MS + 2 * REACTS_MS);
    expect(copies.active.size).toBe(2);
  });

  it('are as many as possible, whichever hosts lose their power', () => {
    for (let seed = 1; seed <= 3; seed += 1) {
      const { cluster, copies } = databaseCluster(seed);
      const prng = new Prng(seed);
      for (let round = 0; round < 6; round += 1) {
        const hosts = cluster.simulation.hosts.filter(() => prng.chance(0.4)).slice(0, 2);
        for (const host of hosts) {
          host.powerOff();
          cluster.run(prng.integer(0, 15_000));
        }
        cluster.run(prng.integer(0, AFTER_MS * 2));
        for (const host of hosts) host.powerOn();
        cluster.run(prng.integer(0, 10_000));
      }
      cluster.untilWhole(60_000);
      cluster.run(AFTER_MS + REACTS_MS);
      expect(copies.active.size, `seed ${seed}`).toBe(2);
    }
  });
});
