import { expect, test } from 'vitest';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { nextOrders } from '../../../src/core/transition/next-orders.ts';
import type { Command } from '../../../src/model/command.ts';
import type { ClusterConfig, ResourceConfig } from '../../../src/model/config.ts';
import { isExclusive, nodeId, primitiveOf, resourceId } from '../../../src/model/ids.ts';
import type { Plan, PlannedAction } from '../../../src/model/plan.ts';
import { attributeOf, lacksAttribute } from '../../../src/model/readiness/lacks.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import type { InstanceStatus } from '../../../src/model/status.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { fc, runs } from '../../properties.ts';
import { happen, newWorld } from './happen.ts';
import { configs, happenings, nodeNames } from './random-cluster.ts';
import { featureConfigs } from './random-features.ts';
import { primitiveConfig } from './script.ts';
import type { World } from './world.ts';

const words = fc.constantFrom(
  ...['', '', '', 'independent', 'independent', 'unmanaged', 'stickiness=0', 'restarts=1'],
  ...['on-fail=move', 'on-fail=stop', 'on-fail=standby', 'on-fail=restart', 'return-after=20'],
);

/** A group behind a floating address, with or without a warm standby. */
const sites: fc.Arbitrary<ResourceConfig> = fc
  .tuple(fc.array(words, { minLength: 1, maxLength: 3 }), fc.boolean())
  .map(([servers, warmStandby]) => ({
    kind: 'group',
    id: resourceId('site'),
    members: [
      primitiveConfig('ip', ['address']),
      ...servers.map((word, at) => primitiveConfig(`server${at}`, [word])),
    ],
    meta: {},
    warmStandby,
  }));

const clusters: fc.Arbitrary<ClusterConfig> = fc
  .tuple(
    fc.oneof({ weight: 3, arbitrary: configs }, { weight: 1, arbitrary: featureConfigs }),
    sites,
  )
  .map(([config, site]) => ({ ...config, resources: [...config.resources, site] }));

/** The changes of the last moment, on which the leader has not acted yet. */
const news = fc.record({ lack: fc.option(fc.nat(50)), late: fc.option(fc.nat(50)) });

function planOf(state: ClusterState, wallMs: number): Plan {
  return schedule(state.schedulerInput(wallMs) ?? expect.fail('no configuration'));
}

/** A start that is not ordered yet may go to another of several equal nodes. */
function keyOf({ id, action, instance }: PlannedAction): string {
  return action === 'start' ? primitiveOf(instance) : id;
}

/** Applies the death of an instance in both ways: with the orders of the real scheduler, and as one entry. */
function compare(world: World, { instance, node, assignment = 0 }: InstanceStatus): void {
  const { wallMs: atMs } = world;
  const incarnation = world.incarnation(node);
  const text = world.state.snapshot();
  const ordered = ClusterState.restore(text);
  const local = ClusterState.restore(text);
  const apply = (state: ClusterState, command: Command): unknown =>
    state.apply(command, state.index + 1);
  const before = new Set(planOf(ordered, atMs).actions.map(keyOf));
  const death = { node, incarnation, instance, assignment, exitCode: 7, reason: 'killed', atMs };
  apply(ordered, { kind: 'failure', action: 'exit', ...death });
  for (const action of ['stop', 'start'] as const) {
    const plan = planOf(ordered, atMs);
    const own = ['stop', 'start'].map((word) => `${word} ${instance} on ${node}`);
    // The address of a warm standby goes to a working copy at any time.
    const others = plan.actions.filter((it) => !before.has(keyOf(it)) && !own.includes(it.id));
    const more = others.filter((it) => isExclusive(instance) || it.instance !== 'ip');
    expect(more.map(({ id }) => id)).toEqual([]);
    const orders = nextOrders(plan, ordered.facts()).filter((it) => it.instance === instance);
    const planned = plan.actions.map(({ id, after }) => `${id} after [${after}]`).join('; ');
    expect(orders, `${instance}: ${planned}`).toMatchObject([{ action, node }]);
    const order = ordered.nextOrder;
    apply(ordered, { kind: 'order', decision: 0, orders, atMs });
    const done = { status: 'done', exitCode: 0, reason: '', durationMs: 0, atMs } as const;
    if (action === 'stop') apply(ordered, { kind: 'result', order, node, incarnation, ...done });
  }
  apply(local, { kind: 'failure', action: 'exit', ...death, stoppedAfterMs: 0 });
  local.assertInvariants();
  const { orders, ...facts } = local.facts();
  expect(orders.at(-1)?.restartOf).toBe(assignment);
  const unmarked = orders.map(({ restartOf: _, ...order }) => order);
  expect({ ...facts, orders: unmarked, index: 0 }).toEqual({ ...ordered.facts(), index: 0 });
  const history = (state: ClusterState): unknown =>
    state.eventsAfter(world.state.lastEvent, 10).map(({ what }) => what);
  expect(history(local)).toEqual(history(ordered));
}

test('a node restarts an instance by itself only if the scheduler would order just that', () => {
  let restarts = 0;
  fc.assert(
    fc.property(clusters, happenings, news, (config, items, { lack, late }) => {
      const world = newWorld(config);
      world.apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'test' });
      world.settle();
      for (const item of items) happen(world, item);
      const primitives = allPrimitives(config);
      const place = (pick: number) => ({
        node: nodeId(nodeNames[pick % nodeNames.length] ?? 'alpha'),
        resource: primitives.at(-1 - (pick % primitives.length))?.id ?? resourceId('ip'),
      });
      if (lack !== null) {
        const { node, resource } = place(lack);
        const value = attributeOf([{ resources: [resource], text: 'no program', fix: 'install' }]);
        const incarnation = world.incarnation(node);
        world.apply({ kind: 'attribute', node, incarnation, name: lacksAttribute, value });
      }
      if (late !== null) {
        const score = [-1_000_000, -5, 5, 1_000_000][Math.floor(late / 4) % 4] ?? 0;
        const rule = { kind: 'location', id: 'late', ...place(late), score } as const;
        world.configure({ rules: [...world.config.rules, rule] });
      }
      for (const status of world.state.facts().instances) {
        if (!world.state.mayRestartLocally(status.instance, status.node, world.wallMs)) continue;
        restarts += 1;
        compare(world, status);
      }
    }),
    { ...runs(40), endOnFailure: true },
  );
  expect(restarts).toBeGreaterThan(20);
});
