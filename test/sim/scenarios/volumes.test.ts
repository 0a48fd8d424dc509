/** `replicate` on whole nodes, with a simulated DRBD. In all of these the ledger checks each write, and what each start finds. */

import { describe, expect, it } from 'vitest';
import { volumeTable } from '../../../src/features/volumes/problems/volume-views.ts';
import { reportsOf } from '../checkers/recovery-checker.ts';
import { Observer } from '../observer.ts';
import { MAIL, MYSQL, WWW } from '../volumes/volume-cluster.ts';
import { started, Volumes } from '../volumes/volume-story.ts';

const codes = (site) => site.problems.map(({ code }) => code);

describe('the first set-up', () => {
  it('restarts a running group once, and keeps its node and its data', () => {
    const [site] = started({ site: {} });
    const owner = site.ownerOf('db');
    const records = new Set(owner.plain(MYSQL));
    site.configure({ site: { replicate: [MYSQL, WWW] } });
    expect(site.whole()[0]).toBe(owner);
    expect([site.starts('db'), site.starts('web')]).toEqual([2, 2]);
    expect(records.size).toBeGreaterThan(0);
    expect(records.isSubsetOf(owner.writers.find(MYSQL).records())).toBe(true);
    expect(site.said('stop site-data')).toBe(1);
    expect(site.problems.filter(({ severity }) => severity !== 'note')).toEqual([]);
  });

  it('serves a resource that is added with `replicate`', () => {
    const [site] = started({ site: {} });
    site.configure({ mail: { replicate: [MAIL] } });
    const [a, b] = site.whole();
    site.off(a);
    site.writesOn(b, 'mail');
    expect(site.starts('mail')).toBe(3);
  });

  it('serves one member of a group, and moves the whole group', () => {
    const [site, a, b] = started({ site: {}, db: { replicate: [MYSQL] } });
    expect(site.volume.name).toBe('db-data');
    site.send('move', { resource: 'site', to: b.id });
    site.writesOn(b);
    site.writesOn(b, 'web');
    site.off(b);
    site.writesOn(a);
  });
});

describe('a volume', () => {
  it('fails over, and the previous primary returns with one resync', () => {
    const [site, a, b] = started();
    const connects = site.said(`${a.id}: site-data connect`);
    site.off(a);
    site.writesOn(b);
    expect(codes(site)).toContain('volume-one-copy');
    const process = site.process();
    expect(site.whole()[0]).toBe(b);
    expect(site.process()).toBe(process);
    expect(site.said(`${a.id}: site-data connect`)).toBe(connects + 1);
    expect(site.copyOn(a).backing.fullSyncs).toBe(1);
  });

  it('is not shown as in sync by a node without a quorum', () => {
    const [site, a, b, c] = started();
    const shown = () =>
      volumeTable(reportsOf(site.simulation)[c.index]).rows.map((row) => row[3].text);
    expect(shown()).toEqual(['in sync', 'in sync']);
    for (const node of [a, b]) site.off(node);
    site.run(10_000);
    expect(shown()).toEqual(['unknown', 'unknown']);
  });

  it('leaves a primary that is cut off', () => {
    const [site, a, b] = started();
    const heal = site.faults.isolate(a.index);
    site.writesOn(b);
    heal();
    expect(site.whole()[0]).toBe(b);
    expect(site.copyOn(a).backing.fullSyncs).toBe(1);
  });

  it('follows a move of its group, and keeps both copies current', () => {
    const [site, a, b, c] = started();
    const cuts = site.said('site-data: cut');
    for (const to of [b, a]) {
      site.send('move', { resource: 'site', to: to.id });
      site.writesOn(to, 'db', 3000);
      site.whole();
    }
    expect(site.said('site-data: cut')).toBe(cuts);
    site.send('move', { resource: 'site', to: c.id });
    site.run(1000);
    expect(site.refusals).toEqual([expect.stringContaining(`${c.id} has no copy`)]);
  });

  it('leaves a node in standby, which keeps its copy current', () => {
    const [site, a, b] = started();
    site.configure({ standby: [a.id] });
    site.writesOn(b);
    site.whole();
    site.configure({ standby: [b.id] });
    site.writesOn(a);
  });

  it('follows a member that has reached its restart limit', () => {
    const [site, a, b] = started();
    for (let kills = 0; kills < 6 && site.ownerOf('db') !== b; kills += 1) {
      site.simulation.world.kill(a.index, 'db', true);
      site.until(() => site.ownerOf('db') !== undefined);
      site.run(1500);
    }
    site.writesOn(b);
  });

  it('stays mounted while its service is stopped', () => {
    const [site, a] = started();
    const { mount } = site.copyOn(a);
    site.change({ stopped: true });
    site.run(5000);
    expect(site.ownerOf('db')).toBeUndefined();
    expect(site.copyOn(a).mount).toBe(mount);
    site.change({ stopped: false });
    site.writesOn(a);
  });

  it.each([
    ['a cut of all nodes for 8 s', (site) => site.ports.map((it) => site.faults.isolate(it.index))],
    ['the loss of the secondary', (site, _, b) => [site.off(b)]],
    ['a disk error on the secondary', (site, _, b) => [site.breakDisk(b)]],
    ['a restart of the agent', (site, a) => [site.hostOf(a).killAgent()]],
    ['a broken cable', (site, _, b) => [site.faults.blockPort(b.index, 0)]],
  ])('keeps the processes through %s', (_, strike) => {
    const [site, a, b] = started();
    const process = site.process();
    const repairs = strike(site, a, b);
    site.run(8000);
    for (const repair of repairs) repair?.();
    site.writesOn(a);
    site.whole();
    expect(site.process()).toBe(process);
  });

  it('lets writes continue within 2.5 s after the loss of the secondary', () => {
    const [site, a, b] = started();
    site.off(b);
    site.until(() => site.volume.current.length === 1 && site.copyOn(a).device.confirms, 2500);
  });

  it('moves after a disk error on the primary', () => {
    const [site, a, b] = started();
    const repair = site.breakDisk(a);
    site.writesOn(b);
    repair();
    expect(site.whole()[0]).toBe(b);
  });

  it('waits for a person if both nodes restart and only one returns', () => {
    const [site, a, b] = started();
    site.off(a, b);
    site.on(b);
    site.run(15_000);
    expect(site.ownerOf('db')).toBeUndefined();
    expect(site.problems.find(({ code }) => code === 'volume-old-data').next).toContain(
      `force-promote site ${b.id}`,
    );
    site.force(site.volume, b.id);
    site.writesOn(b);
    expect(site.whole()[0]).toBe(b);
  });

  it('makes no entry at rest, and looks at each device every 2 s', () => {
    const [site] = started();
    site.run(5000);
    let calls = 0;
    const onNodeEffect = (_, { port }) => {
      calls += Number(port === 'volumes');
    };
    site.simulation.observe(Object.assign(new Observer(), { onNodeEffect }));
    const { last } = site.log;
    site.run(20_000);
    expect(site.log.last).toBe(last);
    expect(calls).toBeLessThanOrEqual(20);
  });

  it('keeps the cluster from lowering its level', () => {
    const [site] = started();
    site.send('lower-level', { level: 28 });
    site.run(1000);
    expect(site.refusals).toEqual([expect.stringContaining('site has replicated directories')]);
  });
});

describe('a change of `replicate`', () => {
  it('adds and removes a directory with one restart each', () => {
    const [site, a] = started({ site: { replicate: [MYSQL] } });
    for (const replicate of [[MYSQL, WWW], [WWW], undefined]) {
      const starts = site.starts();
      site.change({ replicate });
      site.whole();
      expect(site.starts()).toBe(starts + 1);
      expect(site.ownerOf('db')).toBe(a);
    }
    expect(site.volumes).toEqual([]);
    expect(site.ports.flatMap(({ notes }) => notes)).toEqual([]);
    expect(site.ports.filter((it) => it.copies.values().some(({ device }) => device))).toEqual([]);
  });

  it('grows the volume without a restart', () => {
    const [site] = started();
    const process = site.process();
    site.change({ replicate: { paths: [MYSQL, WWW], size: '5GB' } });
    const [, b] = site.whole();
    expect(site.copyOn(b).deviceMb).toBe(5120);
    expect(site.process()).toBe(process);
  });
});

it('starts nothing new until the nodes have looked for an earlier volume', () => {
  const site = new Volumes({ nodes: 5 });
  const [a, b, c, d] = site.ports;
  site.on(a, b, c);
  site.run(15_000);
  expect(site.ownerOf('db')).toBeUndefined();
  site.on(d);
  site.until(() => site.volume.current.length === 2);
});
