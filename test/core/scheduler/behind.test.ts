import { describe, expect, test } from 'vitest';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import { holdsUp } from '../../../src/model/nodes/behind.ts';
import { fc, runs } from '../../properties.ts';
import { happen, heal, newWorld } from './happen.ts';
import { happenings, nodeNames, configs as plainConfigs } from './random-cluster.ts';
import { featureConfigs } from './random-features.ts';
import type { World } from './world.ts';

const cases = runs(40);
const configs = fc.oneof(plainConfigs, featureConfigs);
const nodes = fc.constantFrom(...nodeNames).map(nodeId);

function mark(world: World, node: NodeId): void {
  world.apply({ kind: 'behind', node, incarnation: world.incarnation(node), cause: 'stream' });
}

describe('the mark of a node that is behind', () => {
  test('stops and moves nothing in a cluster that is at rest', () => {
    fc.assert(
      fc.property(configs, happenings, nodes, (config, items, node) => {
        const world = newWorld(config);
        for (const item of items) happen(world, item);
        heal(world);
        mark(world, node);
        // Capacity is given out in another order, so a resource that ran nowhere may get a node.
        const ends = world
          .plan()
          .actions.filter(({ action, blockedBy }) => action === 'stop' && blockedBy === undefined);
        expect(ends).toEqual([]);
        expect(world.giveOrders().filter((order) => order.node === node)).toEqual([]);
      }),
      cases,
    );
  });

  test('keeps all orders from a node that runs nothing, except probes that hold a resource up', () => {
    fc.assert(
      fc.property(configs, happenings, nodes, (config, items, node) => {
        const world = newWorld(config);
        mark(world, node);
        for (const item of items) {
          happen(world, item);
          const member = world.state.member(node);
          const { config: present, level } = world.state;
          if (member === undefined || present === undefined) throw new Error('no member');
          const own = [...world.state.orders()].filter((order) => order.node === node);
          const isNeeded = (order: (typeof own)[number]): boolean =>
            order.action === 'probe' && holdsUp(member, order, present, level);
          expect(own.filter((order) => !isNeeded(order))).toEqual([]);
        }
      }),
      cases,
    );
  });
});
