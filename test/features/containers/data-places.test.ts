/** The store and the scheduler together: a container starts only where its data is. */

import { describe, expect, test } from 'vitest';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import {
  instanceId,
  type NodeId,
  nodeId,
  primitiveOf,
  resourceId,
} from '../../../src/model/ids.ts';
import { DATA_LEVEL } from '../../../src/model/levels.ts';
import type { DataAnswer } from '../../../src/model/local-data/data-status.ts';
import type { Order, OrderAnswer } from '../../../src/model/status.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { World } from '../../core/scheduler/world.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const charlie = nodeId('charlie');

const box = (volumes: string, more = ''): string =>
  `{ agent: container, with: { image: box, volumes: "${volumes}" }, ${more} }`;
const db = `resources: { db: ${box('data:/data')} }`;

function cluster(text: string, level = DATA_LEVEL): World {
  const world = new World(configOf('cluster: test'));
  for (const node of [alpha, bravo, charlie]) {
    world.add(node);
    world.join(node);
  }
  world.apply({ kind: 'raise-level', level, by: 'test' });
  configure(world, text);
  return world;
}

function configure(world: World, text: string): void {
  world.configure(configOf(`cluster: test\n${text}`));
}

/** The nodes of a resource once the cluster has settled. */
function nodesOf(world: World, id = 'db'): readonly NodeId[] {
  world.settle();
  world.state.assertInvariants();
  const { instances } = world.state.facts();
  const own = instances.map((it) => it.instance).filter((name) => primitiveOf(name) === id);
  return [...new Set(own)].flatMap((name) => world.placesOf(name)).toSorted();
}

function fail(world: World, node: NodeId): void {
  world.apply({ kind: 'lost', node, incarnation: world.incarnation(node) });
  world.down(node);
}

/** Answers the probes, and returns the order of the next start. */
function nextStart(world: World): Order {
  for (let round = 0; round < 10; round += 1) {
    const orders = world.giveOrders();
    const start = orders.find(({ action }) => action === 'start');
    if (start !== undefined) return start;
    for (const order of orders) world.answer(order);
  }
  throw new Error('no start was ordered');
}

function answer(
  world: World,
  { id: order, node, incarnation }: Order,
  [status, exitCode]: readonly [OrderAnswer['status'], number],
  data?: DataAnswer,
): void {
  const end = { status, exitCode, reason: '', durationMs: 1, data };
  world.apply({ kind: 'result', order, node, incarnation, ...end });
}

function place(world: World, resource: string, node: NodeId | undefined): string {
  const command = { kind: 'place-data', resource: resourceId(resource), node, by: 'test' } as const;
  const outcome = world.state.apply({ ...command, atMs: 0 }, world.state.index + 1);
  return outcome.kind === 'refused' ? outcome.message : 'done';
}

describe('a container that writes', () => {
  test.each(['data:/data', '/srv/data:/data', '/data'])('to %s waits for its node', (volume) => {
    const world = cluster(`resources: { db: ${box(volume)} }`);
    expect(nodesOf(world)).toEqual([alpha]);
    fail(world, alpha);
    expect(nodesOf(world)).toEqual([]);
    world.join(alpha);
    expect(nodesOf(world)).toEqual([alpha]);
  });

  test.each([
    ['data: shared', box('/srv/data:/data', 'data: shared'), [bravo]],
    ['data: disposable', box('data:/a /b', 'data: disposable'), [bravo]],
    ['nothing', box('data:/data:ro /run/app:/run/app'), [bravo]],
    ['data: shared and an anonymous volume', box('/srv/a:/a /b', 'data: shared'), []],
    ['overlap: allowed', box('data:/data', 'overlap: allowed'), []],
  ])('with %s runs after a failure on %j', (_, text, nodes) => {
    const world = cluster(`resources: { db: ${text} }`);
    world.settle();
    fail(world, alpha);
    expect(nodesOf(world)).toEqual(nodes);
  });

  test.each([
    ['/srv/disk/db:/data', 'fs, db', [bravo]],
    ['/srv/disk2:/data', 'fs, db', []],
    ['/srv/disk/db:/data logs:/logs', 'fs, db', []],
    ['/srv/disk/db:/data', 'db, fs', []],
  ])('to %s in the group [%s] runs after a failure on %j', (volumes, members, nodes) => {
    const world = cluster(`resources:
  fs: { agent: "ocf:heartbeat:Filesystem", with: { device: "nas:/x", directory: /srv/disk, fstype: nfs } }
  db: ${box(volumes)}
groups: { shop: { members: [${members}] } }`);
    world.settle();
    fail(world, alpha);
    expect([nodesOf(world), nodesOf(world, 'fs')]).toEqual([nodes, nodes]);
  });

  test('stays against a rule, after a stop, a removal, a new name and a snapshot', () => {
    const world = cluster(db);
    world.settle();
    const rule = (id: string) => `\nrules: [{ prefer: { resource: ${id}, node: bravo } }]`;
    for (const between of [`resources: { db: ${box('data:/data', 'stopped: true')} }`, '']) {
      configure(world, between);
      expect(nodesOf(world)).toEqual([]);
      configure(world, db + rule('db'));
      expect(nodesOf(world)).toEqual([alpha]);
    }
    configure(world, db.replace('db:', 'sql:') + rule('sql'));
    expect(nodesOf(world, 'sql')).toEqual([alpha]);
    expect(ClusterState.restore(world.state.snapshot()).facts()).toEqual(world.state.facts());
  });

  test('waits for a node whose start was never answered', () => {
    const world = cluster(db);
    const { node } = nextStart(world);
    fail(world, node);
    expect(nodesOf(world)).toEqual([]);
    world.join(node);
    answer(world, nextStart(world), ['not-installed', 5]);
    expect(nodesOf(world)).toEqual([]);
  });

  test('goes to another node if its first start ran nothing', () => {
    const world = cluster(`resources: { db: ${box('data:/data', 'restarts: 0')} }`);
    answer(world, nextStart(world), ['done', 1], { isUntouched: true });
    expect(nodesOf(world)).toEqual([bravo]);
  });

  test('is tried again on its node after too many failures', () => {
    const world = cluster(`resources: { db: ${box('data:/data', 'restarts: 0')} }`);
    answer(world, nextStart(world), ['done', 1]);
    expect(nodesOf(world)).toEqual([]);
    world.wallMs += 31_000;
    expect(nodesOf(world)).toEqual([alpha]);
  });

  test('gets no start elsewhere from a leader that has decided wrongly', () => {
    const world = cluster(db);
    const { id: _, ...start } = nextStart(world);
    fail(world, alpha);
    const order = { ...start, node: bravo, incarnation: world.incarnation(bravo) };
    world.apply({ kind: 'order', decision: 1, orders: [order] });
    expect(world.state.eventsAfter(world.state.lastEvent - 1, 1)[0]?.what).toEqual({
      kind: 'refused',
      text: 'start db on bravo: db has its data only on alpha (volume data)',
    });
  });

  test('to a volume of its image is tied before it runs for the first time', () => {
    const world = cluster(`resources: { db: ${box('')} }`);
    const first = nextStart(world);
    expect(first.knownPaths).toEqual([]);
    answer(world, first, ['refused', 0], { paths: ['/var/lib/db'], isUntouched: true });
    const second = nextStart(world);
    expect([second.knownPaths, world.state.facts().failures]).toEqual([['/var/lib/db'], []]);
    fail(world, second.node);
    expect(nodesOf(world)).toEqual([]);
  });

  test('does not take a new node of the same name for its own', () => {
    const world = cluster(db);
    world.settle();
    configure(world, '');
    fail(world, alpha);
    world.apply({ kind: 'remove-node', node: alpha, newDatagramSecret: undefined, by: 'test' });
    world.add(alpha);
    world.join(alpha);
    configure(world, db);
    expect(nodesOf(world)).toEqual([]);
    place(world, 'db', alpha);
    expect(nodesOf(world)).toEqual([alpha]);
  });

  test('stays with the copy that a user has named, also when its former node returns', () => {
    const world = cluster(db);
    world.settle();
    expect(place(world, 'db', charlie)).toBe('db still runs on alpha: stop it first');
    fail(world, alpha);
    place(world, 'db', charlie);
    expect(nodesOf(world)).toEqual([charlie]);
    world.join(alpha);
    fail(world, charlie);
    expect(nodesOf(world)).toEqual([]);
  });
});

describe('containers that share a volume', () => {
  const sharing = (other: string): World => {
    const world = cluster(db);
    world.settle();
    configure(world, `resources: { db: ${box('data:/data')}, other: ${other} }`);
    return world;
  };

  test.each(['data:/x', 'data:/x:ro'])('run on one node, and move together: %s', (volume) => {
    const world = sharing(box(volume));
    expect(nodesOf(world, 'other')).toEqual([alpha]);
    fail(world, alpha);
    expect(nodesOf(world, 'other')).toEqual([]);
    place(world, 'other', charlie);
    expect([nodesOf(world), nodesOf(world, 'other')]).toEqual([[charlie], [charlie]]);
  });

  test('do not follow one that may begin empty', () => {
    const world = sharing(box('data:/x', 'data: disposable'));
    expect(nodesOf(world, 'other')).toEqual([bravo]);
    fail(world, alpha);
    fail(world, bravo);
    expect([nodesOf(world), nodesOf(world, 'other')]).toEqual([[], [charlie]]);
  });

  test('get one node also if their first starts are ordered together', () => {
    const world = cluster(`resources: { db: ${box('data:/data')}, other: ${box('data:/x')} }`);
    expect(() => world.settle()).toThrow('start other on bravo: other has its data only on alpha');
    expect([nodesOf(world), nodesOf(world, 'other')]).toEqual([[alpha], [alpha]]);
  });
});

describe('a clone that writes', () => {
  test('has a copy on each new node if it has no limit', () => {
    const world = cluster(`${db}\nclones: { all: { of: db } }`);
    world.settle();
    world.add(nodeId('delta'));
    world.join(nodeId('delta'));
    expect(nodesOf(world)).toHaveLength(4);
  });

  test.each(['max: 2', 'max: 2, unique: true'])('with %s gets no empty copy unasked', (shape) => {
    const world = cluster(`${db}\nclones: { all: { of: db, ${shape} } }`);
    expect(nodesOf(world)).toEqual([alpha, bravo]);
    fail(world, alpha);
    expect(nodesOf(world)).toEqual([bravo]);
    place(world, 'all', undefined);
    expect(nodesOf(world)).toEqual([bravo, charlie]);
  });
});

describe('a container from before the upgrade', () => {
  const raise = (world: World) => world.apply({ kind: 'raise-level', level: DATA_LEVEL, by: '' });

  test('leaves the state of an older level as it was', () => {
    const world = cluster(db, DATA_LEVEL - 1);
    const start = nextStart(world);
    answer(world, start, ['done', 0], { paths: ['/x'] });
    expect(world.state.snapshot()).not.toMatch(/"data":|knownPaths/);
    fail(world, alpha);
    expect(nodesOf(world)).toEqual([bravo]);
  });

  test('keeps moving, also with its old file, until it has data: local', () => {
    const world = cluster(db, DATA_LEVEL - 1);
    world.settle();
    raise(world);
    configure(world, `${db}\noptions: { stickiness: 2 }`);
    fail(world, alpha);
    expect(nodesOf(world)).toEqual([bravo]);
    configure(world, `resources: { db: ${box('data:/data', 'data: local')} }`);
    configure(world, db);
    fail(world, bravo);
    world.join(alpha);
    expect(nodesOf(world)).toEqual([]);
  });

  test('is probed for the volumes of its image, and keeps running', () => {
    const world = cluster(`resources: { db: ${box('')} }`, DATA_LEVEL - 1);
    world.settle();
    raise(world);
    const orders = world.giveOrders();
    expect(orders.map(({ action, node }) => `${action} ${node}`)).toEqual(['probe alpha']);
    for (const order of orders) answer(world, order, ['done', 0], { paths: ['/x'] });
    expect(world.settle()).toEqual([]);
    expect(world.state.facts().data?.places).toEqual([
      { owner: instanceId('db'), node: alpha, names: ['holdfast-db_x'] },
    ]);
  });
});
