import { describe, expect, test } from 'vitest';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import { nextOrders } from '../../../src/core/transition/next-orders.ts';
import {
  type ClusterConfig,
  type ColocationRule,
  defaultMeta,
  defaultNode,
  defaultOptions,
  type GroupConfig,
  INFINITY_SCORE,
  type OrderSetsRule,
  type PlacementStrategy,
  type PrimitiveConfig,
} from '../../../src/model/config.ts';
import { instanceId, isExclusive, nodeId, resourceId } from '../../../src/model/ids.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Reason } from '../../../src/model/reason.ts';
import { fc, runs } from '../../properties.ts';
import { happen, heal, newWorld } from './happen.ts';
import {
  type Happening,
  happenings,
  nodeNames,
  configs as plainConfigs,
} from './random-cluster.ts';
import { featureConfigs } from './random-features.ts';
import { primitiveConfig } from './script.ts';
import type { World } from './world.ts';

const cases = runs(40);
const configs = fc.oneof(plainConfigs, featureConfigs);

/** Any cluster, after whatever happened to it. */
function worldAfter(config: ClusterConfig, items: readonly Happening[]): World {
  const world = newWorld(config);
  for (const item of items) happen(world, item);
  return world;
}

/** Everything under way on living nodes succeeds, and what may be ordered next is. The ids of what was ordered. */
function round(world: World): readonly string[] {
  for (const order of [...world.state.orders()]) {
    if (world.state.member(order.node)?.presence === 'joined') world.answer(order);
  }
  return world.giveOrders().map((order) => `${order.action} ${order.instance} on ${order.node}`);
}

/** Goes on until nothing more may be ordered; what was ordered, in its order. */
function carryOut(world: World, roundsMax: number): readonly string[] {
  const done: string[] = [];
  for (let count = 0; count < roundsMax; count += 1) {
    const ordered = round(world);
    done.push(...ordered);
    if (ordered.length === 0 && isQuiet(world)) return done;
  }
  throw new Error(`no rest after ${roundsMax} rounds; last: ${done.slice(-6).join(', ')}`);
}

function isQuiet(world: World): boolean {
  const plan = world.plan();
  const isWaiting = [...world.state.orders()].some(
    (order) => world.state.member(order.node)?.presence === 'joined',
  );
  const isDone = nextOrders(plan, world.state.facts()).length === 0 && !isWaiting;
  return isDone && plan.wishesDone.length === 0;
}

/** An upper bound that has to do with the size: every instance may stop, start and be probed, one after the other. */
function boundOf(plan: Plan): number {
  return 3 * plan.assignments.length + 10;
}

/** Until it is known everywhere what runs, and nobody wishes anything: from then on nothing new is learned. */
function learnAll(world: World, roundsMax: number): void {
  for (let count = 0; count < roundsMax; count += 1) {
    const isLearning =
      world.state.wishes.length > 0 ||
      world.plan().actions.some(({ action }) => action === 'probe') ||
      [...world.state.orders()].some(({ action }) => action === 'probe');
    if (!isLearning) return;
    round(world);
  }
}

/** Whether something has no place because the nodes are full: then what is written first has one. */
function lacksRoom(plan: Plan): boolean {
  const isFull = (reason: Reason): boolean =>
    reason.rule === 'capacity' ||
    (reason.rule === 'no-node' && reason.refusals.some(({ because }) => isFull(because)));
  return plan.assignments.some(({ node, reason }) => node === undefined && isFull(reason));
}

/** What a plan decides, whatever the order in which it says it. */
function decisionOf(plan: Plan): unknown {
  const places = plan.assignments.map(({ instance, node, role }) => [instance, node, role].join());
  return { places: places.toSorted(), actions: plan.actions.map(({ id }) => id).toSorted() };
}

describe('without stickiness, as in most configurations of Pacemaker', () => {
  const loose = (config: ClusterConfig): ClusterConfig => ({
    ...config,
    options: { ...config.options, stickiness: 0 },
  });

  test('resources that began on one node are spread with one move each', () => {
    const resources = ['a', 'b', 'c', 'd', 'e'].map((id) => primitiveConfig(id, []));
    const config = { name: 'loose', options: defaultOptions, resources, rules: [], nodes: {} };
    const away = nodeNames.slice(1).map((name) => [name, { ...defaultNode, standby: true }]);
    const world = newWorld({ ...config, nodes: Object.fromEntries(away) });
    carryOut(world, 20);
    world.configure(loose(config));
    const stops = carryOut(world, 20).filter((step) => step.startsWith('stop'));
    expect(stops).toEqual([...new Set(stops)]);
    expect(stops).toHaveLength(3);
  });

  test('rest comes within a bound', () => {
    fc.assert(
      fc.property(configs, happenings, (config, items) => {
        const world = worldAfter(loose(config), items);
        carryOut(world, 2 * boundOf(world.plan()));
        expect(nextOrders(world.plan(), world.state.facts())).toEqual([]);
      }),
      cases,
    );
  });
});

describe('a plan is stable', () => {
  test('carried out, it leaves nothing to do: rest comes within a bound, and planning there changes nothing', () => {
    fc.assert(
      fc.property(configs, happenings, (config, items) => {
        const world = worldAfter(config, items);
        carryOut(world, boundOf(world.plan()));
        const rest = world.plan();
        expect(nextOrders(rest, world.state.facts())).toEqual([]);
        expect(JSON.stringify(world.plan())).toBe(JSON.stringify(rest));
      }),
      cases,
    );
  });

  // The policy is greedy, so with colocations or capacities it may correct itself (ADR 152).
  test('moves nothing twice without a new fact, except rarely where resources compete', () => {
    const counts = { all: 0, twice: 0 };
    fc.assert(
      fc.property(configs, happenings, (config, items) => {
        const world = worldAfter(config, items);
        learnAll(world, boundOf(world.plan()));
        const again = startsOf(carryOut(world, boundOf(world.plan())))
          .map((id) => id.split(' ')[1] ?? '')
          .filter((id, at, all) => isExclusive(id as never) && all.indexOf(id) < at);
        const hasColocation = config.rules.some(({ kind }) => kind.startsWith('colocation'));
        if (!hasColocation && config.options.placement === 'default') expect(again).toEqual([]);
        counts.all += 1;
        if (again.length > 0) counts.twice += 1;
      }),
      cases,
    );
    expect(counts.twice / counts.all).toBeLessThan(0.01);
  });

  test('is the same whatever the order in which nodes and rules were written', () => {
    fc.assert(
      fc.property(configs, happenings, fc.nat(), (config, items, turn) => {
        const snapshot = worldAfter(config, items).snapshot();
        const { rules, nodes } = snapshot.config;
        const turned = {
          ...snapshot.config,
          rules: rotated(rules.toReversed(), turn),
          nodes: Object.fromEntries(Object.entries(nodes).toReversed()),
        };
        const other = schedule({ ...snapshot, config: turned });
        expect(decisionOf(other)).toEqual(decisionOf(schedule(snapshot)));
      }),
      cases,
    );
  });

  // Where rules or room let only one of two have its way, the one that is written first has it: hence without those.
  test('moves nothing that runs when resources are written in another order', () => {
    fc.assert(
      fc.property(configs, happenings, fc.nat(), (config, items, turn) => {
        const world = worldAfter({ ...config, rules: [] }, items);
        heal(world);
        if (lacksRoom(world.plan())) return;
        const before = decisionOf(world.plan());
        world.configure({ resources: rotated(world.config.resources.toReversed(), turn) });
        expect(nextOrders(world.plan(), world.state.facts())).toEqual([]);
        expect(decisionOf(world.plan())).toEqual(before);
      }),
      cases,
    );
  });
});

describe('what once went to and fro', () => {
  test('a stopped dependent has no say in where its primary runs, whatever room the nodes have', () => {
    const config = clusterOf({
      placement: 'balanced',
      memory: [2, 2, 2, 3],
      resources: [
        using('db', 0),
        {
          kind: 'group',
          id: resourceId('site'),
          members: [using('ip', 2), using('web', 2)],
          meta: { targetRole: 'stopped' },
        },
      ],
      rules: [
        {
          kind: 'location',
          id: 'home',
          resource: resourceId('site'),
          node: nodeId('alpha'),
          score: INFINITY_SCORE,
        },
        together('web', 'db'),
      ],
    });
    const world = newWorld(config);
    const starts = carryOut(world, 20).filter((id) => id.startsWith('start'));
    expect(starts).toEqual(['start db on delta']);
  });

  test('a resource that a failure drives away does not take the node that another one prefers', () => {
    const home = { resource: resourceId('db'), node: nodeId('delta'), score: INFINITY_SCORE };
    const world = newWorld(
      clusterOf({
        placement: 'balanced',
        memory: [2, 2, 3, 3],
        resources: [using('ip', 1), using('db', 3)],
        rules: [
          { kind: 'location', id: 'home', ...home },
          afterSet('then', ['ip'], ['db'], 'optional'),
        ],
      }),
    );
    expect(startsOf([...round(world), ...round(world)])).toEqual(['start ip on charlie']);
    for (const order of [...world.state.orders()]) world.answer(order, { exitCode: 5, reason: '' });
    expect(startsOf(carryOut(world, 40)).toSorted()).toEqual([
      'start db on delta',
      'start ip on alpha',
    ]);
  });

  test('what waits for another does not take the room that this is moved to', () => {
    const world = newWorld(
      clusterOf({
        placement: 'utilization',
        memory: [6, 2, 2, 2],
        resources: [
          using('db', 0),
          groupOf('site', [using('ip', 1), using('web', 1), using('cache', 1)]),
          groupOf('jobs', [using('queue', 3), using('worker', 3)]),
        ],
        rules: [
          together('jobs', 'db'),
          afterSet('first', ['db'], ['site'], 'optional'),
          afterSet('then', ['site'], ['jobs'], 'mandatory'),
        ],
      }),
    );
    expect(startsOf(carryOut(world, 60))).toEqual([
      'start db on alpha',
      'start ip on alpha',
      'start web on alpha',
      'start cache on alpha',
      'start queue on alpha',
    ]);
  });

  test('where room is short, what has its place does not follow what would like to be with it', () => {
    const world = newWorld(
      clusterOf({
        placement: 'minimal',
        memory: [8, 4, 9, 3],
        resources: [
          using('db', 2),
          groupOf('site', [
            { ...using('ip', 4), meta: { ...defaultMeta, stickiness: 50 } },
            { ...using('web', 4), meta: { ...defaultMeta, stickiness: 50 } },
          ]),
        ],
        rules: [{ ...together('site', 'db'), score: 3 }],
      }),
    );
    expect(startsOf(carryOut(world, 40))).toHaveLength(3);
    const wish = { kind: 'restart', resource: resourceId('site') } as const;
    world.apply({ kind: 'wish', wish, by: 'test' });
    const again = startsOf(carryOut(world, 40));
    expect(again).toEqual([
      expect.stringContaining('start ip'),
      expect.stringContaining('start web'),
    ]);
  });

  test('what must only share a rack starts on another node of it, and so does what waits for it', () => {
    const config = clusterOf({
      placement: 'default',
      memory: [9, 9, 9, 9],
      resources: [using('db', 1), using('web', 1), using('mail', 1)],
      rules: [
        { ...together('web', 'db'), by: 'rack' },
        { kind: 'only', id: 'there', resource: resourceId('web'), nodes: [nodeId('charlie')] },
        { kind: 'only', id: 'here', resource: resourceId('db'), nodes: [nodeId('delta')] },
        afterSet('then', ['web'], ['mail'], 'mandatory'),
      ],
    });
    const nodes = Object.fromEntries(
      Object.entries(config.nodes).map(([name, node]) => {
        const rack = name < 'charlie' ? 'west' : 'east';
        return [name, { ...node, attributes: { rack } }];
      }),
    );
    const starts = startsOf(carryOut(newWorld({ ...config, nodes }), 60));
    expect(starts.slice(0, 2)).toEqual(['start db on delta', 'start web on charlie']);
    expect(starts[2]).toMatch(/^start mail on/);
    expect(starts).toHaveLength(3);
  });
});

test('a resource that gives way before all probes have ended is stopped with that cause', () => {
  const config = clusterOf({
    placement: 'default',
    memory: [],
    resources: [using('db', 0), using('web', 0)],
    rules: [{ ...together('web', 'db'), score: -INFINITY_SCORE }],
  });
  const world = newWorld(config);
  carryOut(world, 20);
  const ban = { kind: 'location', resource: resourceId('db'), score: -INFINITY_SCORE } as const;
  const others = nodeNames.filter((node) => !world.placesOf(instanceId('web')).includes(node));
  world.configure({
    rules: [...config.rules, ...others.map((node) => ({ ...ban, id: node, node }))],
  });
  for (const former of world.placesOf(instanceId('db'))) world.join(former);
  const stop = world.plan().actions.find(({ action }) => action === 'stop');
  expect(stop).toMatchObject({ instance: 'web', reason: { rule: 'colocation' } });
});

interface Sketch {
  readonly placement: PlacementStrategy;
  /** Of alpha, bravo, charlie and delta. */
  readonly memory: readonly number[];
  readonly resources: ClusterConfig['resources'];
  readonly rules: ClusterConfig['rules'];
}

function clusterOf({ placement, memory, resources, rules }: Sketch): ClusterConfig {
  const nodes = nodeNames.map((name, at) => {
    return [name, { ...defaultNode, capacity: { memory: memory[at] ?? 0 } }] as const;
  });
  const options = { ...defaultOptions, placement };
  return { name: 'test', options, nodes: Object.fromEntries(nodes), resources, rules };
}

function using(id: string, memory: number): PrimitiveConfig {
  return { ...primitiveConfig(id), uses: { memory } };
}

function groupOf(id: string, members: readonly PrimitiveConfig[]): GroupConfig {
  return { kind: 'group', id: resourceId(id), members, meta: defaultMeta };
}

function together(dependent: string, primary: string): ColocationRule {
  return {
    kind: 'colocation',
    id: `${dependent}-with-${primary}`,
    dependent: resourceId(dependent),
    primary: resourceId(primary),
    score: INFINITY_SCORE,
  };
}

function afterSet(
  id: string,
  first: readonly string[],
  then: readonly string[],
  strength: 'mandatory' | 'optional',
): OrderSetsRule {
  const sets = [first, then].map((names) => ({ resources: names.map(resourceId) }));
  return { kind: 'order-sets', id, strength, symmetrical: true, sets };
}

function startsOf(done: readonly string[]): readonly string[] {
  return done.filter((id) => id.startsWith('start'));
}

function rotated<T>(items: readonly T[], by: number): readonly T[] {
  const at = items.length === 0 ? 0 : by % items.length;
  return [...items.slice(at), ...items.slice(0, at)];
}
