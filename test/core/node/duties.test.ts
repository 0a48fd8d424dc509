import { describe, expect, it } from 'vitest';
import { dutiesOf } from '../../../src/core/node/work/duties.ts';
import {
  type CloneConfig,
  type ClusterConfig,
  defaultMeta,
  defaultNode,
  INFINITY_SCORE,
  type Rule,
} from '../../../src/model/config.ts';
import { instanceId, nodeId, resourceId } from '../../../src/model/ids.ts';
import { alpha, beta, configOf, gamma, primitive, StoreWorld } from '../store/store-world.ts';

const delta = nodeId('delta');
const database: CloneConfig = {
  kind: 'clone',
  id: resourceId('database'),
  of: primitive('db'),
  max: undefined,
  maxPerNode: 1,
  interleave: true,
  meta: defaultMeta,
  promotable: { max: 1, maxPerNode: 1 },
  notify: true,
};

function worldWith(change: Partial<ClusterConfig> = {}, clone: Partial<CloneConfig> = {}) {
  const world = new StoreWorld({
    ...configOf(),
    resources: [{ ...database, ...clone }],
    ...change,
  });
  world.join(alpha, beta, gamma, delta);
  return world;
}

/** The copy on alpha was notified of all that has happened. */
function tell(world: StoreWorld): void {
  const orders = [...world.state.orders()].map(({ id }) => id);
  world.apply({ kind: 'told', type: 'post', orders, nodes: [alpha], late: false });
}

/** What the agent of an ordered start on beta is told of its clone. */
function startOn(world: StoreWorld) {
  const copy = instanceId('db:1');
  world.answer(world.order('probe', copy, beta), 7);
  world.order('start', copy, beta);
  const gate = { gateOpen: true, gateShut: false };
  const { orders } = dutiesOf(world.state, beta, world.incarnation(beta), gate);
  return orders.find(({ order }) => order.action === 'start')?.work;
}

describe('an ordered operation of a copy', () => {
  it('knows what the other copies do, where the clone wants notifications', () => {
    const world = worldWith();
    world.start(instanceId('db:0'), alpha);
    tell(world);
    world.answer(world.order('promote', instanceId('db:0'), alpha));
    tell(world);
    expect(startOn(world)?.copies).toMatchObject({
      promoted: [{ instance: 'db:0', node: alpha }],
      unpromoted: [],
      nodes: [alpha, beta, delta, gamma],
    });
    expect(startOn(worldWith({}, { notify: false }))?.copies).toBeUndefined();
  });

  it.each<[string, Partial<ClusterConfig>, number]>([
    ['all members', {}, 4],
    ['no witness', { nodes: { gamma: { ...defaultNode, role: 'witness' } } }, 3],
    ['no node that a rule excludes', { rules: [never()] }, 3],
    ['a node that is excluded for a while', { rules: [never({ untilMs: 5 })] }, 4],
    ['a node on which it is not promoted', { rules: [never({ role: 'promoted' })] }, 4],
    [
      'the nodes to which it is bound, by a tag',
      {
        tags: { heavy: [resourceId('db')] },
        rules: [{ kind: 'only', id: 'o', resource: resourceId('heavy'), nodes: [alpha, beta] }],
      },
      2,
    ],
  ])('counts %s among the copies that there may be', (_, config, copies) => {
    expect(startOn(worldWith(config))?.shape?.copies).toBe(copies);
  });
});

function never(change: Partial<Rule> = {}): Rule {
  const rule = {
    kind: 'location',
    id: 'n',
    resource: resourceId('database'),
    node: gamma,
  } as const;
  return { ...rule, score: -INFINITY_SCORE, ...change } as Rule;
}
