import { expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { dataProtocol } from '../../../src/features/data/model.ts';
import type { MetaConfig } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Host } from '../host.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

const db = instanceId('db');

class Site extends Cluster {
  constructor(seed: number, unit: string, meta: Partial<MetaConfig> = {}) {
    super({ seed, nodes: 3, resources: [primitive('db', { kind: 'systemd', unit }, meta)] });
    this.start();
  }

  /** The owner's host finds these directories. */
  find(paths: readonly string[]): void {
    this.ownerOf('db').agent?.deliver(dataProtocol.answer({ instance: db, paths }));
    this.run(2000);
  }

  warnings(on: Host = this.host(0)): readonly string[] {
    return problemsOf(statusOf(this, on)).flatMap(({ code }) =>
      code.startsWith('data-') ? code : [],
    );
  }

  /** The owners while the previous one is off. */
  powerOffOwner(): { readonly previous: Host; readonly owners: readonly number[] } {
    const previous = this.ownerOf('db');
    previous.powerOff();
    this.run(30_000);
    return { previous, owners: this.ownersOf('db') };
  }
}

it.each([1, 2, 3])('a database waits for the node of its data (seed %i)', (seed) => {
  const site = new Site(seed, 'mariadb');
  site.find(['/srv/mysql']);
  expect(site.warnings()).toEqual(['data-on-one-node']);
  const { previous, owners } = site.powerOffOwner();
  expect(owners).toEqual([]);
  previous.powerOn();
  site.untilActive(['db'], 30_000);
  expect(site.ownersOf('db')).toEqual([previous.index]);
});

it('a database on shared storage fails over without a setting', () => {
  const site = new Site(4, 'mariadb');
  site.find([]);
  expect(site.warnings()).toEqual([]);
  expect(site.powerOffOwner().owners).toHaveLength(1);
});

it('data that appears late keeps any service on its node', () => {
  const site = new Site(5, 'shop');
  site.find([]);
  site.run(60_000);
  expect(site.warnings()).toEqual([]);
  site.calmly(() => site.find(['/srv/shop']));
  expect(site.warnings()).toEqual(['data-on-one-node']);
  expect(site.powerOffOwner().owners).toEqual([]);
});

it('data: local holds without a directory', () => {
  const site = new Site(6, 'shop', { data: 'local' });
  expect(site.warnings()).toEqual([]);
  expect(site.powerOffOwner().owners).toEqual([]);
});

it.each([0, 1, 2])('a database that already runs on host %i stays there', (host) => {
  const cluster = new Cluster({ seed: 7, nodes: 3, resources: [] }).start();
  cluster.simulation.world.start(host, db, undefined, undefined);
  cluster.configure(() => ({ resources: [primitive('db', { kind: 'systemd', unit: 'mariadb' })] }));
  cluster.run(10_000);
  expect(cluster.ownersOf('db')).toEqual([host]);
  cluster.host(host).powerOff();
  cluster.run(30_000);
  expect(cluster.ownersOf('db')).toEqual([]);
});
