import { describe, expect, test } from 'vitest';
import { banIn, type DrbdBan, type DrbdChange } from '../../../src/features/drbd/model/bans.ts';
import { type NodeId, nodeId, resourceId } from '../../../src/model/ids.ts';
import { promotionAttribute } from '../../../src/model/status.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { World } from '../../core/scheduler/world.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const charlie = nodeId('charlie');
const config = configOf(`cluster: test
resources: { r0: { agent: "ocf:linbit:drbd", with: { drbd_resource: data } } }
clones: { disk: { of: r0, promotable: true } }`);

/** Three nodes, of which alpha is the primary. */
function cluster(): World {
  const world = new World(config);
  for (const [index, node] of [alpha, bravo, charlie].entries()) {
    world.add(node);
    world.join(node);
    const score = { name: promotionAttribute(resourceId('r0')), value: String(30 - index) };
    const incarnation = world.incarnation(node);
    world.apply({ kind: 'attribute', node, incarnation, ...score, by: 'test' });
  }
  world.settle();
  return world;
}

function ask(
  { state }: World,
  change: DrbdChange['change'],
  node: NodeId,
  more: Partial<DrbdChange> = {},
): string {
  const fields = { change, drbd: 'data', node, peers: undefined, index: undefined, ...more };
  const outcome = state.apply({ kind: 'drbd-ban', ...fields, by: '', atMs: 0 }, state.index + 1);
  if (outcome.kind === 'refused') return outcome.code;
  return outcome.changed ? 'changed' : 'unchanged';
}

function banOf({ state }: World): DrbdBan | undefined {
  return banIn(state.kept(undefined), 'data');
}

function primariesAfterSettling(world: World): readonly NodeId[] {
  world.settle();
  const { instances } = world.state.facts();
  return instances
    .filter(
      ({ role, node }) => role === 'promoted' && world.state.member(node)?.presence === 'joined',
    )
    .map(({ node }) => node);
}

function lose(world: World, node: NodeId): void {
  world.apply({ kind: 'lost', node, incarnation: world.incarnation(node) });
}

function switchOff(world: World, node: NodeId): void {
  lose(world, node);
  world.apply({ kind: 'down', node, incarnation: world.incarnation(node), proof: 'fencing' });
}

describe('the ban of DRBD', () => {
  test('leaves the promotion to the peers that still have the current data', () => {
    const world = cluster();
    expect(ask(world, 'ban', alpha, { peers: [charlie] })).toBe('changed');
    switchOff(world, alpha);
    expect(primariesAfterSettling(world)).toEqual([charlie]);
  });

  test('outlives its node and any configuration, until a person overrides it', () => {
    const world = cluster();
    ask(world, 'ban', alpha);
    expect(ask(world, 'override', bravo)).toBe('exists');
    switchOff(world, alpha);
    world.configure({ resources: [] });
    world.configure(config);
    world.apply({ kind: 'remove-node', node: alpha, newDatagramSecret: undefined, by: '' });
    expect(primariesAfterSettling(world)).toEqual([]);
    expect(ask(world, 'ban', bravo)).toBe('conflict');
    expect(ask(world, 'override', charlie)).toBe('changed');
    expect(primariesAfterSettling(world)).toEqual([charlie]);
  });

  test('is given to one side only', () => {
    const world = cluster();
    expect([ask(world, 'ban', bravo), ask(world, 'ban', alpha), ask(world, 'ban', bravo)]).toEqual([
      'exists',
      'changed',
      'conflict',
    ]);
  });

  test('is not given to a node that is about to be fenced, or for an unknown resource', () => {
    const world = cluster();
    expect(ask(world, 'ban', alpha, { drbd: 'other' })).toBe('not-found');
    lose(world, alpha);
    expect([ask(world, 'ban', alpha), banOf(world)]).toEqual(['unsafe', undefined]);
  });

  test('never grows by a ban', () => {
    const world = cluster();
    ask(world, 'ban', alpha, { peers: [charlie] });
    ask(world, 'ban', alpha, { peers: [bravo] });
    expect(banOf(world)?.current).toEqual([alpha]);
  });

  test('ends peer by peer, and only by a node with the current data', () => {
    const world = cluster();
    ask(world, 'ban', alpha);
    expect(ask(world, 'unban', bravo, { index: banOf(world)?.index })).toBe('unchanged');
    ask(world, 'unban', alpha, { index: banOf(world)?.index, peers: [bravo] });
    expect(banOf(world)?.current).toEqual([alpha, bravo]);
    ask(world, 'unban', alpha, { index: banOf(world)?.index });
    expect(banOf(world)).toBeUndefined();
  });

  test('is not ended by a handler that looked before the link broke again', () => {
    const world = cluster();
    ask(world, 'ban', alpha);
    const index = banOf(world)?.index;
    ask(world, 'ban', alpha);
    expect(ask(world, 'unban', alpha, { index })).toBe('unchanged');
  });
});
