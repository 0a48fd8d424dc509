import { describe, expect, test } from 'vitest';
import { holdsUp } from '../../../src/model/behind.ts';
import { isExclusive, type NodeId, nodeId } from '../../../src/model/ids.ts';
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
  test('changes nothing in a cluster that runs all its resources', () => {
    fc.assert(
      fc.property(configs, happenings, nodes, (config, items, node) => {
        const world = newWorld(config);
        for (const item of items) happen(world, item);
        heal(world);
        // The rules of a resource that runs nowhere pull at the others, and they do so differently with each new ban.
        const { assignments } = world.plan();
        if (assignments.some((item) => item.node === undefined && isExclusive(item.instance)))
          return;
        mark(world, node);
        expect(world.giveOrders()).toEqual([]);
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
