import { expect, it } from 'vitest';
import type { ClusterConfig, PrimitiveConfig, ResourceConfig } from '../../../src/model/config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { alpha, configOf, primitive, StoreWorld } from './store-world.ts';

const wrong = primitive('job', { command: 'false' });
const right = primitive('job', { command: 'sleep 1000' });
const job = instanceId('job');

function raise(world: StoreWorld, level: number): void {
  world.apply({ kind: 'program', node: alpha, version: '1', level });
  world.apply({ kind: 'raise-level', level, by: 'test' });
}

const withOnly = (resources: readonly ResourceConfig[]): ClusterConfig => ({
  ...configOf(),
  resources,
});

function configure(world: StoreWorld, ...resources: readonly ResourceConfig[]): void {
  const ifVersion = world.state.configVersion;
  const change = { source: String(ifVersion), ifVersion, by: 'test', what: 'a change' };
  world.apply({ kind: 'configure', config: withOnly(resources), ...change });
}

/** A cluster in which a start is ordered; `fail` lets it fail. */
function starting(
  resource: ResourceConfig = wrong,
  level = 13,
  instance = job,
): { world: StoreWorld; fail: () => void } {
  const world = new StoreWorld(withOnly([resource]));
  world.join(alpha);
  raise(world, level);
  world.answer(world.order('probe', instance, alpha), 7);
  const order = world.order('start', instance, alpha);
  return { world, fail: () => world.answer(order, 1) };
}

const count = (world: StoreWorld): number => world.state.facts().failures.length;
const timed = (startTimeoutMs: number): PrimitiveConfig => ({
  ...wrong,
  operations: { ...wrong.operations, startTimeoutMs },
});

it.each([
  ['its removal', [], 0],
  ['other parameters', [right], 0],
  ['another agent', [{ ...wrong, agent: { kind: 'container' } }], 0],
  ['a longer timeout', [timed(5000)], 0],
  ['a shorter timeout', [timed(500)], 1],
  ['another setting', [{ ...wrong, meta: { priority: 5 } }], 1],
  ['another resource', [wrong, primitive('other')], 1],
] as const)('a failed start, before or after %s', (_, resources, left) => {
  const early = starting();
  early.fail();
  expect(count(early.world)).toBe(1);
  configure(early.world, ...resources);
  expect(count(early.world)).toBe(left);

  const late = starting();
  configure(late.world, ...resources);
  late.fail();
  expect(count(late.world)).toBe(left);
});

it('the failure of a copy ends with a change of the member of its cloned group', () => {
  const cloned = (member: PrimitiveConfig): ResourceConfig => ({
    kind: 'clone',
    id: resourceId('all'),
    of: { kind: 'group', id: resourceId('pair'), members: [member], meta: {} },
    max: undefined,
    maxPerNode: 1,
    interleave: true,
    meta: {},
  });
  const { world, fail } = starting(cloned(wrong), 13, instanceId('job:0'));
  fail();
  expect(count(world)).toBe(1);
  configure(world, cloned(right));
  expect(count(world)).toBe(0);
});

it('the death of a process that runs with former parameters does not count', () => {
  const world = new StoreWorld(configOf(wrong));
  world.join(alpha);
  raise(world, 13);
  const assignment = world.start(job, alpha) ?? 0;
  configure(world, right);
  const place = { instance: job, node: alpha, incarnation: world.incarnation(alpha), assignment };
  world.apply({ kind: 'failure', ...place, action: 'exit', exitCode: 1, reason: 'ended' });
  expect(world.state.instance(job, alpha)?.failed).toBeDefined();
  expect(count(world)).toBe(0);
});

it('a failure with `on-fail: standby` waits for a cleanup in spite of a change', () => {
  const operations = { ...wrong.operations, onFail: { start: 'standby' } } as const;
  const { world, fail } = starting({ ...wrong, operations });
  fail();
  configure(world, { ...right, operations });
  expect(count(world)).toBe(1);
});

it('at level 12 failures stay, as on older nodes; at level 13 a new resource does not inherit them', () => {
  const { world, fail } = starting(wrong, 12);
  fail();
  configure(world);
  expect(count(world)).toBe(1);
  raise(world, 13);
  configure(world, wrong);
  expect(count(world)).toBe(0);
});
