/** Storage that comes back with other data than the log expects: from a snapshot, or from an earlier volume. */

import { describe, expect, it } from 'vitest';
import { MYSQL, WWW } from '../volumes/volume-cluster.ts';
import { started, Volumes } from '../volumes/volume-story.ts';

const paths = [MYSQL, WWW];
const problemOf = (site, code) => site.problems.find((it) => it.code === code);

/** Takes a snapshot of one copy, and waits for further writes. */
function snapshotOf(site, port) {
  const restore = site.copyOn(port).snapshot();
  site.writesOn(site.ownerOf('db'));
  site.run(1000);
  return restore;
}

/** The host of a removed node joins again, with its other disks. */
function rejoin(site, port) {
  const count = site.ports.length;
  site.add(site.forgetLog(port));
  site.until(() => site.ports.length > count);
  site.configure({});
  site.run(2000);
}

describe('a copy from a snapshot gets every write again', () => {
  it.each([
    ['the secondary', 1],
    ['the previous primary', 0],
  ])('on %s', (_, at) => {
    const [site, ...ports] = started();
    const restore = snapshotOf(site, ports[at]);
    site.off(ports[at]);
    restore();
    site.writesOn(ports[1 - at]);
    site.whole();
    site.send('move', { resource: 'site', to: ports[at].id });
    site.writesOn(ports[at]);
  });

  it('on a secondary that was restored while both nodes were off', () => {
    const [site, a, b] = started();
    const restore = snapshotOf(site, b);
    site.off(a, b);
    restore();
    expect(site.whole()[0]).toBe(a);
  });

  it('on a primary that was restored while both nodes were off, and has joined anew', () => {
    const [site, a, b] = started({ witness: 'charlie' });
    const restore = snapshotOf(site, a);
    site.copyOn(b).backing.flush();
    site.off(a, b);
    restore();
    site.on(b);
    site.remove(a);
    rejoin(site, a);
    expect(site.whole()[0]).toBe(b);
  });

  it('although it had shut down cleanly, if a resync has begun since', () => {
    const [site, a, b] = started();
    site.copyOn(b).device.sayGoodbye();
    site.off(b);
    const restore = snapshotOf(site, b);
    a.resyncMs = 600_000;
    site.on(b);
    site.until(() => site.copyOn(b).device?.view.percent > 0, 200_000);
    site.off(b);
    restore();
    a.resyncMs = 3000;
    site.whole();
  });
});

describe('a copy gets only the changes', () => {
  it.each([
    [
      'a reboot',
      (site, b) => {
        site.copyOn(b).device.sayGoodbye();
        site.off(b);
      },
    ],
    ['a cut of the replication', (_, b) => Object.assign(b, { isCut: true })],
  ])('after %s', (_, strike) => {
    const [site, a, b] = started();
    const { fullSyncs } = site.copyOn(b).backing;
    for (const _ of [1, 2]) {
      strike(site, b);
      site.until(() => site.volume.current.length === 1);
      site.writesOn(a);
      b.isCut = false;
      site.whole();
    }
    expect(site.copyOn(b).backing.fullSyncs).toBe(fullSyncs);
  });
});

it('the only current copy needs a person after its node has joined anew', () => {
  const [site, a, b] = started({ witness: 'charlie' });
  const restore = snapshotOf(site, a);
  site.off(b);
  site.until(() => site.volume.current.length === 1);
  site.off(a);
  restore();
  site.on(b);
  site.remove(a);
  rejoin(site, a);
  site.run(15_000);
  expect(site.ownerOf('db')).toBeUndefined();
  expect(problemOf(site, 'volume-old-data').next).toContain('force-promote');
  site.force(site.volume, b.id);
  expect(site.whole()[0]).toBe(b);
});

describe('a volume that a removed node has kept', () => {
  function forgotten() {
    const [site, a, b] = started({ witness: 'charlie' });
    site.remove(b);
    site.run(1000);
    site.change({ replicate: undefined });
    site.until(() => site.volumes.length === 0);
    site.writesOn(a);
    rejoin(site, b);
    return [site, a, b];
  }

  it('does not replace the data of the running service', () => {
    const [site, a, b] = forgotten();
    const process = site.process();
    site.change({ replicate: paths });
    site.run(20_000);
    expect(site.process()).toBe(process);
    const { text, next } = problemOf(site, 'volume-earlier');
    expect(text).toMatch(new RegExp(`${b.id} has an earlier volume.*runs on ${a.id}`));
    expect(next).toContain(`force-promote site ${a.id}`);
    site.send('choose-copy', { resource: 'site', node: a.id });
    expect(site.whole()[0]).toBe(a);
  });

  it('does not replace the data of a stopped service, even while that node is away', () => {
    const [site, a] = forgotten();
    site.change({ stopped: true });
    // The node that has joined gets its vote meanwhile.
    site.run(15_000);
    site.off(a);
    site.run(8000);
    site.change({ replicate: paths, stopped: undefined });
    site.run(8000);
    site.on(a);
    site.run(20_000);
    expect(site.ownerOf('db')).toBeUndefined();
    site.send('choose-copy', { resource: 'site', node: a.id });
    expect(site.whole()[0]).toBe(a);
  });

  it('is used if a person chooses it', () => {
    const [site, , b] = forgotten();
    const [{ id }] = b.notes;
    site.change({ replicate: paths });
    site.until(() => problemOf(site, 'volume-earlier') !== undefined);
    site.force({ id, owner: 'site', paths }, b.id);
    expect(site.whole()[0]).toBe(b);
    expect(site.volume.id).toBe(id);
  });
});

it('a restored cluster asks before it uses a volume of which one copy is gone', () => {
  const [before, a, b] = started();
  before.off(...before.ports);
  const site = new Volumes();
  Object.assign(site.site, { ledger: before.site.ledger, lastId: before.site.lastId });
  site.ports[a.index].copies = a.copies;
  site.simulation.powerOnAll();
  site.run(20_000);
  expect(problemOf(site, 'volume-earlier')).toMatchObject({ severity: 'critical' });
  site.send('choose-copy', { resource: 'site', node: a.id });
  expect(
    site
      .whole()
      .slice(0, 2)
      .map(({ id }) => id),
  ).toEqual([a.id, b.id]);
});
