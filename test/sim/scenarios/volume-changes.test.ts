/** The rarer events in the life of a volume. volumes.test.ts has the daily ones. */

import { describe, expect, it } from 'vitest';
import { SealingMachines } from '../support/sealing-machines.ts';
import { MAIL, MYSQL, WWW } from '../volumes/volume-cluster.ts';
import { started, Volumes } from '../volumes/volume-story.ts';

const paths = [MYSQL, WWW];
/** A node that has just joined counts for the quorum after this time. */
const VOTE_MS = 15_000;

describe('the owner', () => {
  it('keeps its volume under a new name', () => {
    const [site, a, b] = started();
    const { id } = site.volume;
    site.configure({ group: 'shop' });
    site.whole();
    expect(site.volumes).toMatchObject([{ id, owner: 'shop' }]);
    site.off(a);
    site.writesOn(b);
  });

  it('gets its data back if it loses `replicate` together with its name', () => {
    const [site, a] = started();
    site.configure({ group: 'shop', site: {} });
    site.whole();
    expect([site.ownerOf('db'), site.starts()]).toEqual([a, 3]);
  });

  it('leaves plain directories with the current data when it is deleted', () => {
    const [site, a] = started();
    site.configure({ group: undefined });
    site.until(() => site.volumes.length === 0);
    site.whole();
    for (const path of paths) site.site.ledger.check(path, a.writers.findPlain(path));
  });

  it('starts on the node of its data when it is deleted and added again', () => {
    const mail = { replicate: [MAIL] };
    const [site, , b, c] = started({ group: undefined, mail });
    site.send('move', { resource: 'mail', to: b.id });
    site.writesOn(b, 'mail');
    site.configure({ mail: undefined });
    site.until(() => site.volumes.length === 0);
    site.configure({ mail, rules: [{ prefer: { resource: 'mail', node: c.id } }] });
    site.until(() => site.ownerOf('mail') !== undefined);
    expect(site.ownerOf('mail').id).toBe(b.id);
    site.whole();
  });
});

describe('a copy of the directories', () => {
  it('that fails leaves the service running, and is repeated', () => {
    const [site] = started({ site: {} });
    const owner = site.ownerOf('db');
    const process = site.process();
    owner.hasRoom = false;
    site.change({ replicate: paths });
    site.run(10_000);
    expect(site.process()).toBe(process);
    expect(site.problems[0].text).toContain('no space left');
    owner.hasRoom = true;
    site.whole();
  });

  it('that fails during the stop gives the service its directories back', () => {
    const [site] = started({ site: {} });
    const owner = site.ownerOf('db');
    site.change({ replicate: paths });
    site.until(() => site.volume?.ordered.length > 0);
    owner.hasRoom = false;
    site.run(3000);
    site.writesOn(owner, 'db', 5000);
    owner.hasRoom = true;
    site.whole();
  });

  it('waits for a slow stop of the service, even if the volume has stopped first', () => {
    const [site] = started({ site: {} });
    const owner = site.ownerOf('db');
    const host = site.hostOf(owner);
    host.quality = { ...host.quality, stopMs: () => 8000 };
    site.change({ replicate: paths });
    // The volume stops in the moment in which its first copy is reported.
    site.simulation.ambushes.add({
      isMoment: (effect) => JSON.stringify(effect).includes('"change":{"kind":"order"'),
      spring: () =>
        site.simulation.queue.after(0, () => site.send('restart', { resource: 'site-data' })),
    });
    site.whole();
  });

  it('out of the volume does not keep the service from failing over', () => {
    const [site, a, b] = started();
    a.copyMs = 60_000;
    site.change({ replicate: undefined });
    site.run(2000);
    site.off(a);
    site.writesOn(b);
    site.whole();
    expect(site.ownerOf('db')).toBe(b);
  });

  it('out of the volume ends with a clean unmount, also if the service starts slowly', () => {
    const [site, a] = started();
    const host = site.hostOf(a);
    host.quality = { ...host.quality, startMs: 5000 };
    site.change({ replicate: undefined });
    site.until(() => site.volumes.length === 0);
    expect(site.said('a mounted volume loses its disk')).toBe(0);
  });

  it('into the volume begins again when its data is given up and its node removed', () => {
    const [site] = started({ group: undefined, mail: {} }, { nodes: 4 });
    const owner = site.ownerOf('mail');
    owner.copyMs = 60_000;
    site.configure({ mail: { replicate: [MAIL] } });
    site.until(() => site.volume?.pin !== undefined);
    site.off(owner);
    site.run(8000);
    site.send('remove-node', { node: owner.id });
    site.until(() => site.said('mail would lose data') > 0);
    site.send('place-data', { resource: 'mail' });
    site.remove(owner);
    site.whole();
  });
});

describe('the nodes of a volume', () => {
  it('follow `nodes` without a restart if the primary stays', () => {
    const [site, a, b, c] = started();
    const process = site.process();
    site.change({ replicate: { paths, nodes: [a.id, c.id] } });
    site.whole();
    expect(site.process()).toBe(process);
    expect(b.notes).toEqual([]);
  });

  it.each([
    ['the primary', 1],
    ['both', 2],
  ])('follow `nodes` if it replaces %s', (_, from) => {
    const [site, ...ports] = started({}, { nodes: 4 });
    const [a, b] = ports.slice(from);
    site.change({ replicate: { paths, nodes: [a.id, b.id] } });
    expect(site.whole().slice(0, 2)).toEqual(expect.arrayContaining([a, b]));
  });

  it.each([
    ['primary', 0],
    ['secondary', 1],
  ])('get another node when the %s is removed', (_, at) => {
    const [site, ...ports] = started({}, { nodes: 4 });
    site.remove(ports[at]);
    site.whole();
    expect(site.volume.nodes).not.toContain(ports[at].id);
  });

  it.each([
    ['its name', false],
    ['another name', true],
  ])('take a host that replaces one of them under %s', (_, isRenamed) => {
    const nodes = ['alpha', 'bravo'];
    const file = { site: { replicate: { paths, nodes } }, witness: 'charlie' };
    const [site, a, b] = started(file, { spares: 1 });
    site.remove(a);
    const host = isRenamed ? site.simulation.host(3) : site.reinstall(a);
    site.change({ replicate: { paths, nodes: [host.id, b.id] } });
    site.run(1000);
    site.add(host);
    site.until(() => site.ports.length === 2);
    site.configure({});
    const [, fresh] = site.whole();
    site.run(VOTE_MS);
    site.off(b);
    site.writesOn(fresh);
  });

  it('follow `nodes` after a directory has left the volume that ties no service to its node', () => {
    const [site, , b, c] = started();
    site.change({ replicate: [MYSQL] });
    site.whole();
    site.change({ replicate: { paths: [MYSQL], nodes: [b.id, c.id] } });
    expect(site.whole().slice(0, 2)).toEqual(expect.arrayContaining([b, c]));
  });

  it('keep a node that `nodes` drops while a database has plain data there', () => {
    const [site, a, ...others] = started({ site: { replicate: [WWW] } });
    const process = site.process();
    site.change({ replicate: { paths: [WWW], nodes: others.map(({ id }) => id) } });
    site.run(15_000);
    expect(site.problems.map(({ text }) => text)).toContainEqual(
      expect.stringContaining(`still has its data on ${a.id}`),
    );
    expect(site.whole()[0]).toBe(a);
    expect(site.process()).toBe(process);
  });

  it('start from the remaining copy if both restart and one has lost its storage', () => {
    const [site, a, b] = started();
    site.off(a, b);
    b.copies.clear();
    expect(site.whole()[0]).toBe(a);
  });

  it('need a person if the node with the only current copy is removed', () => {
    const [site, a, b] = started({}, { nodes: 5 });
    site.off(b);
    site.until(() => site.volume.current.length === 1);
    site.remove(a);
    site.on(b);
    site.run(5000);
    expect(site.ownerOf('db')).toBeUndefined();
    site.force(site.volume, b.id);
    expect(site.whole()[0]).toBe(b);
  });
});

describe.each([
  ['maintenance', (site, on) => site.configure({ maintenance: on })],
  ['a disarmed cluster', (site, on) => site.send(on ? 'disarm' : 'arm', {})],
])('in %s', (_, set) => {
  it('writes continue without the secondary, which returns by itself', () => {
    const [site, a, b] = started();
    const process = site.process();
    set(site, true);
    site.run(3000);
    site.off(b);
    site.run(3000);
    site.writesOn(a);
    site.on(b);
    site.until(() => site.volume.current.length === 2);
    set(site, false);
    site.run(3000);
    site.whole();
    expect(site.process()).toBe(process);
  });

  it('a primary that is cut off keeps the volume', () => {
    const [site, a] = started();
    const process = site.process();
    set(site, true);
    site.run(3000);
    const heal = site.faults.isolate(a.index);
    site.run(20_000);
    heal();
    site.writesOn(a);
    set(site, false);
    site.run(3000);
    site.whole();
    expect(site.process()).toBe(process);
  });

  it('no directory moves', () => {
    const [site] = started({ site: { replicate: [MYSQL] } });
    const process = site.process();
    set(site, true);
    site.run(3000);
    site.change({ replicate: paths });
    site.run(10_000);
    expect(site.process()).toBe(process);
    set(site, false);
    site.whole();
  });
});

describe.each([
  ['a pair with fence devices', {}, { nodes: 2, protection: 'pair' }],
  ['a pair with a witness', { witness: 'charlie' }, {}],
])('%s', (_, file, shape) => {
  it('survives the loss of either node, and a cut', () => {
    const [site, a, b] = started(file, shape);
    for (const [lost, left] of [
      [b, a],
      [a, b],
    ]) {
      site.run(VOTE_MS);
      site.off(lost);
      site.run(3000);
      site.writesOn(left);
      site.whole();
    }
    const heal = site.faults.cutPair(a.index, b.index);
    site.run(20_000);
    site.writesOn(site.ownerOf('db'));
    heal();
    site.whole();
  });
});

it('a pair with a shared witness survives the loss of either node', () => {
  const machines = new SealingMachines('charlie');
  const site = new Volumes({ file: { witness: 'charlie' }, machines });
  for (const _ of [1, 2]) {
    site.simulation.powerOnAll();
    site.run(VOTE_MS);
    expect(site.volume.current).toHaveLength(2);
    const owner = site.ownerOf('db');
    site.off(owner);
    site.writesOn(site.ports.find((it) => it !== owner));
  }
  expect(machines.refused).toEqual([]);
});

it('a volume that fails during the start of its service stays mounted until that start has ended', () => {
  const [site, a] = started();
  const host = site.hostOf(a);
  host.quality = { ...host.quality, startMs: 20_000 };
  site.send('restart', { resource: 'db' });
  site.until(() => site.ownerOf('db') === undefined);
  site.run(300);
  expect(site.ownerOf('db')).toBeUndefined();
  const mount = Object.assign(site.copyOn(a).mount, { isBroken: true });
  host.healAgents();
  site.until(() => site.starts() > 2);
  expect(site.copyOn(a).mount).toBe(mount);
  site.whole();
});

it('two volumes with different primaries survive the loss of either node', () => {
  const [site, a, b] = started({ mail: { replicate: [MAIL] }, witness: 'charlie' });
  for (const [lost, left] of [
    [a, b],
    [b, a],
  ]) {
    site.send('move', { resource: 'site', to: a.id });
    site.send('move', { resource: 'mail', to: b.id });
    site.writesOn(a);
    site.writesOn(b, 'mail');
    site.whole();
    site.off(lost);
    site.writesOn(left);
    site.writesOn(left, 'mail');
    site.whole();
  }
});

it('a volume goes, comes and fails over beside 100 services, and restarts none of them', () => {
  const [site] = started({ others: 100 });
  const processes = () => Array.from({ length: 100 }, (_, at) => site.process(`app${at}`));
  for (const change of [{}, { replicate: paths }]) {
    const before = processes();
    site.configure({ site: change });
    site.whole();
    expect(processes().filter((it, at) => it !== before[at])).toEqual([]);
  }
  const [a, b] = site.whole();
  site.off(a);
  site.writesOn(b);
  site.whole();
});

it('a restored cluster finds its volumes, and gives a new one another slot', () => {
  const [before, a, b] = started({ site: {}, mail: { replicate: [MAIL] } });
  before.off(b);
  before.run(5000);
  before.writesOn(a, 'mail');
  before.off(...before.ports);
  const site = new Volumes({
    file: { db: { replicate: [MYSQL] }, site: {}, mail: before.file.mail },
  });
  Object.assign(site.site, { ledger: before.site.ledger, lastId: before.site.lastId });
  for (const [at, { copies, directories }] of before.ports.entries())
    Object.assign(site.ports[at], { copies, directories });
  site.whole();
  expect(site.volumes.map(({ id }) => id)).toContain(before.volume.id);
  expect(site.volumes.map(({ slot }) => slot).toSorted()).toEqual([0, 1]);
});
