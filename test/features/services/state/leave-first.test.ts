import { beforeEach, describe, expect, test } from 'vitest';
import { dutiesOf } from '../../../../src/core/node/work/duties.ts';
import { type InstanceId, instanceId, type NodeId, resourceId } from '../../../../src/model/ids.ts';
import type { Reason } from '../../../../src/model/reason.ts';
import type { OrderAction } from '../../../../src/model/status.ts';
import { alpha, beta } from '../../../core/store/store-world.ts';
import { ServicesWorld } from './services-world.ts';

const [ip, web, app] = ['ip', 'web', 'app:0'].map(instanceId) as [
  InstanceId,
  InstanceId,
  InstanceId,
];
const standby: Reason = { rule: 'node-standby', node: alpha };

let world: ServicesWorld;
beforeEach(() => {
  world = new ServicesWorld();
  for (const instance of [ip, web, app]) world.start(instance, alpha);
});

/** How long the node waits before it carries out the order, ms. */
function delayOf(
  action: OrderAction,
  instance: InstanceId,
  reason = standby,
  node: NodeId = alpha,
) {
  const id = world.orderBecause(action, instance, node, reason);
  const gate = { gateOpen: true, gateShut: false };
  const { orders } = dutiesOf(world.state, node, world.incarnation(node), gate);
  return orders.find(({ order }) => order.id === id)?.delayMs ?? 0;
}

function fail(instance: InstanceId, node: NodeId = alpha): void {
  const { assignment = 0 } = world.state.instance(instance, node) ?? {};
  const incarnation = world.incarnation(node);
  const what = { instance, assignment, action: 'exit', exitCode: 7, reason: 'killed' } as const;
  world.apply({ kind: 'failure', node, incarnation, ...what });
}

describe('a planned stop', () => {
  test('waits until the clients of the instance have left', () => {
    expect(delayOf('stop', app)).toBe(200);
    expect(delayOf('stop', web)).toBe(200);
  });

  test('waits once for a group, of which nothing serves clients after the first stop', () => {
    world.answer(world.orderBecause('stop', web, alpha, standby));
    expect(delayOf('stop', ip)).toBe(0);
  });

  test('does not wait where no service refers to the resource', () => {
    const { config } = world.state;
    if (config === undefined) throw new Error('there is no configuration');
    const { services: _, ...without } = config;
    const ifVersion = world.state.configVersion;
    const change = { source: undefined, by: 'ann', what: 'x' };
    world.apply({ kind: 'configure', config: without, ifVersion, ...change });
    expect(delayOf('stop', app)).toBe(0);
  });

  test('of a promoted copy waits for its demotion too', () => {
    const db = instanceId('db:0');
    world.start(db, alpha);
    world.answer(world.order('promote', db, alpha));
    expect(delayOf('demote', db)).toBe(200);
  });
});

describe('after a failure nothing waits', () => {
  test.each<[string, Reason]>([
    ['of the resource', { rule: 'failed', instance: app, node: alpha, action: 'exit', text: 'x' }],
    [
      'that keeps it off its node',
      {
        rule: 'no-node',
        resource: resourceId('app'),
        refusals: [{ node: alpha, because: { rule: 'node-lost', node: alpha } }],
      },
    ],
    ['of the network', { rule: 'not-connected', node: alpha, device: 'eth1', score: -1 }],
  ])('%s', (_, reason) => {
    expect(delayOf('stop', app, reason)).toBe(0);
  });

  test('of something that the resource needs', () => {
    fail(ip);
    const group = { rule: 'group', group: 'site', member: 'web', waitsFor: 'ip' } as const;
    expect(delayOf('stop', web, group as unknown as Reason)).toBe(0);
  });

  test('of a copy elsewhere, the others still leave first', () => {
    const other = instanceId('app:1');
    world.start(other, beta);
    fail(other, beta);
    expect(delayOf('stop', app)).toBe(200);
  });
});
