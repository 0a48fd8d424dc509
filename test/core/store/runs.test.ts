import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { fc, runs } from '../../properties.ts';
import { nodes, RunWorld } from './run-world.ts';
import { alpha, beta, gamma } from './store-world.ts';

const names = ['one', 'two', 'three', 'four'];
const scores = names.map((name) => `promotion-${name}: 5`).join(', ');

/** `services`: the service of each resource. */
function configure(world: RunWorld, services: Record<string, string>, more = '') {
  const resources = Object.entries(services).map(
    ([id, service]) => `${id}: { agent: "ocf:test:${service}", with: { service: ${service} } }`,
  );
  const read = readConfig(`cluster: test
options: { loss-limit: 0 }
nodes: { ${nodes.map((node) => `${node}: { attributes: { ${scores} } }`).join(', ')} }
resources: { ${resources.join(', ')} }
${more}`);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  world.configure(read.config, `${JSON.stringify(services)} ${more}`);
}

function running(services: Record<string, string>, more = '', level?: number): RunWorld {
  const world = new RunWorld(level);
  configure(world, services, more);
  world.settle();
  world.done.length = 0;
  return world;
}

function disarm(world: RunWorld): void {
  world.apply({ kind: 'disarm', by: 'test' });
  world.settle();
}

function arm(world: RunWorld): void {
  world.apply({ kind: 'arm', by: 'test' });
  world.settle();
}

const remove = (world: RunWorld, node = alpha) =>
  world.apply({ kind: 'remove-node', node, newDatagramSecret: undefined, by: 'test' });
const byHand = { isOutside: true, isPromoted: false, isInGate: false, isCopy: false };
const group = (...members: string[]) => `groups: { all: { members: [${members}] } }`;

describe('the record of a run', () => {
  it('outlives a join, so that a rename, a change and a removal in a disarmed time are carried out', () => {
    const world = running({ one: 'a', two: 'b', three: 'c' }, group('one', 'two', 'three'));
    disarm(world);
    configure(world, { four: 'a', two: 'd' });
    world.cut(alpha);
    world.join(alpha);
    arm(world);
    expect(world.running().map((it) => it[0])).toEqual(['a', 'd']);
  });

  it('of a copy does not let the single resource skip its first probe on a node that is behind', () => {
    const world = running({});
    const incarnation = world.state.member(beta)?.incarnation ?? 0;
    world.apply({ kind: 'behind', node: beta, incarnation, cause: 'disk' });
    configure(world, { one: 'a' }, 'clones: { all: { of: one } }');
    world.settle();
    expect(world.running()).toHaveLength(2);
    configure(world, { one: 'a' });
    world.settle();
    expect(world.running()).toEqual([]);
    world.apply({ kind: 'behind', node: beta, incarnation, cause: undefined });
    world.settle();
    expect(world.running()).toHaveLength(1);
  });

  it('is made for all that runs when the feature level rises', () => {
    const world = running({ one: 'a' }, '', 16);
    disarm(world);
    expect(JSON.parse(world.state.snapshot())).not.toHaveProperty('runs');
    world.apply({ kind: 'raise-level', level: 17, by: 'test' });
    configure(world, {});
    world.join(alpha);
    arm(world);
    expect(world.running()).toEqual([]);
  });

  it('keeps its node from being removed until that is confirmed to be off', () => {
    const world = running({ one: 'a' });
    disarm(world);
    world.cut(alpha);
    expect(remove(world)).toMatchObject({
      code: 'unsafe',
      message: expect.stringContaining('may still run one'),
    });
    world.confirm(alpha);
    expect(remove(world).kind).toBe('applied');
    arm(world);
    expect(world.running()).toEqual(['a on beta']);
  });

  it('ends with the lease if the run is in the gate', () => {
    const world = running({ one: 'a' });
    world.cut(alpha);
    expect(remove(world).kind).toBe('applied');
    expect(world.state.runs).toEqual([]);
  });

  it('makes the store refuse a start under another name', () => {
    const world = running({ one: 'a' });
    configure(world, { two: 'a' });
    expect(world.log.start(instanceId('two'), beta)).toBeUndefined();
    expect(world.log.lastEvent()).toMatchObject({
      text: 'start two on beta: alpha may still run one',
    });
  });

  it('does not make the cluster stop what it has only watched', () => {
    const world = running({});
    disarm(world);
    world
      .host(beta)
      .services.set('a', { ...byHand })
      .set('b', { ...byHand });
    configure(world, { one: 'a', two: 'b' });
    world.settle();
    configure(world, { three: 'a' });
    arm(world);
    expect([world.done, world.running()]).toEqual([[], ['a on beta', 'b on beta']]);
  });

  it('holds up only its own resource if the node is lost during a take-over', () => {
    const world = running({ one: 'a' });
    world.host(alpha).services.set('b', { ...byHand });
    configure(world, { one: 'a', two: 'b' });
    world.lead();
    const probe = [...world.state.orders()].find(({ node }) => node === alpha) ?? expect.fail();
    for (const _ of ['carried out', 'reported']) world.advance(probe);
    world.cut(alpha);
    world.settle();
    expect([world.state.disarmed, world.running()]).toEqual([
      undefined,
      ['a on beta', 'b on alpha'],
    ]);
    world.confirm(alpha);
    world.settle();
    expect(world.running()).toEqual(['a on beta', 'b on gamma']);
  });
});

describe('a removed node', () => {
  it('takes its failures with it', () => {
    const world = running({ one: 'a' });
    world.host(alpha).services.clear();
    world.tend(alpha);
    world.cut(alpha);
    expect(world.state.facts().failures).toHaveLength(1);
    remove(world);
    expect(world.state.facts().failures).toEqual([]);
  });
});

describe('what leaves the configuration', () => {
  it('stops in the order of its group and its rules', () => {
    const order = '\nrules: [{ order: { first: all, then: three } }]';
    const world = running({ four: 'a', one: 'b', three: 'c' }, group('four', 'one') + order);
    configure(world, {});
    world.settle();
    expect(world.done).toEqual(['stop c on beta', 'stop b on alpha', 'stop a on alpha']);
  });

  it.each([
    ['all of it', {}, ''],
    ['only its clone', { one: 'a' }, ''],
    ['only its roles', { one: 'a' }, 'clones: { all: { of: one } }'],
  ])('is demoted before any copy stops: %s', (_, services, more) => {
    const world = running({ one: 'a' }, 'clones: { all: { of: one, promotable: true } }');
    configure(world, services, more);
    world.settle();
    expect(world.done[0]).toBe('demote a on alpha');
  });

  it('does not roll back to a service that another resource has got', () => {
    const clone = 'clones: { all: { of: one } }';
    const world = running({ one: 'a' }, clone);
    configure(world, { one: 'b', two: 'a' }, clone);
    expect(world.state.facts().updates).toBeUndefined();
    world.settle();
    expect(world.running().map((it) => it[0])).toEqual(['a', 'b', 'b', 'b']);
  });

  it('stops after the members that needed it, and before its new name starts', () => {
    const world = running({ one: 'a', two: 'b' }, group('one', 'two'));
    configure(world, { three: 'a', two: 'b' }, group('three', 'two'));
    world.settle();
    const steps = [...new Set(world.done)].map((it) => it.replace(/ on .*/, ''));
    expect(steps).toEqual(['stop b', 'stop a', 'start a', 'start b']);
  });
});

describe('a new resource beside a node that is behind', () => {
  it('does not wait if all nodes have probed it once, although it has never run', () => {
    const world = running({ one: 'a' }, 'rules: [{ ticket: { name: shop, resource: one } }]');
    world.join(gamma);
    const incarnation = world.log.incarnation(gamma);
    world.apply({ kind: 'behind', node: gamma, incarnation, cause: 'stream' });
    configure(world, { one: 'a' });
    world.settle();
    expect(world.done).toEqual(['start a on alpha']);
  });

  it('waits for the probe there, and does not stop the group that it joins meanwhile', () => {
    const world = running({ one: 'a' });
    const mark = {
      kind: 'behind',
      node: gamma,
      incarnation: world.log.incarnation(gamma),
    } as const;
    world.apply({ ...mark, cause: 'stream' });
    configure(world, { two: 'b', one: 'a' }, group('two', 'one'));
    world.settle();
    expect(world.done).toEqual([]);
    world.apply({ ...mark, cause: undefined });
    world.settle();
    expect(world.running()).toEqual(['a on alpha', 'b on alpha']);
  });
});

/** Gives some names some services, in any order and form. Returns the number of copies that each service should have. */
function configureAny(world: RunWorld, prng: Prng): Record<string, number> {
  const ids = prng.shuffle(names).slice(prng.integer(0, 2));
  const pool = prng.chance(0.5) ? [...'abcd'] : prng.shuffle([...'abcde']);
  const services = Object.fromEntries(ids.map((id) => [id, pool[names.indexOf(id)] ?? '']));
  const cloned = prng.chance(0.4) ? ids.pop() : undefined;
  const more = [
    cloned ? `clones: { many: { of: ${cloned}, promotable: ${prng.chance(0.7)} } }` : '',
    prng.chance(0.5) ? group(...ids) : '',
  ];
  configure(world, services, more.join('\n'));
  return Object.fromEntries(
    Object.entries(services).map(([id, name]) => [name, id === cloned ? nodes.length : 1]),
  );
}

function runSeed(world: RunWorld, prng: Prng): void {
  let wanted = configureAny(world, prng);
  world.settle();
  if (prng.chance(0.5)) disarm(world);
  const disturbances = [
    () => {
      wanted = configureAny(world, prng);
    },
    () => world.apply({ kind: prng.pick(['disarm', 'arm'] as const), by: 'test' }),
    () =>
      world[prng.pick(['lose', 'cut', 'cut', 'switchOff', 'confirm'] as const)](prng.pick(nodes)),
    () => world.join(prng.pick(nodes)),
    () => world.sendSnapshot(),
    () => world.settle(),
  ];
  for (let step = 0; step < 20; step += 1) {
    if (prng.chance(0.7)) prng.pick(disturbances)();
    if (prng.chance(0.7)) world.lead();
    for (const order of [...world.state.orders()]) if (prng.chance(0.7)) world.advance(order);
    world.tend(prng.pick(nodes));
    world.expectOneOwner();
  }
  for (const node of nodes) if (!world.isJoined(node)) world.join(node);
  arm(world);
  world.sendSnapshot();
  const copies = Object.entries(Object.groupBy(world.running(), (it) => it[0] ?? ''));
  expect(Object.fromEntries(copies.map(([name, all]) => [name, all?.length]))).toEqual(wanted);
  expect(world.plan().actions).toEqual([]);
  configure(world, {});
  world.settle();
  const { instances, definitions, ...rest } = JSON.parse(world.state.snapshot());
  expect(
    [
      world.running(),
      instances,
      definitions,
      rest.runs ?? rest.endedRuns ?? rest.newcomers ?? [],
    ].flat(),
  ).toEqual([]);
}

describe('any changes, losses and disarmed times', () => {
  it('give no service two owners, lose no change and leave nothing behind', () => {
    const property = fc.property(fc.noShrink(fc.nat()), fc.context(), (seed, context) =>
      runSeed(new RunWorld(undefined, (line) => context.log(line)), new Prng(seed)),
    );
    fc.assert(property, runs(100));
  }, 600_000);

  it('free the successor of a run that gets its definition back during an update', () => {
    const world = new RunWorld();
    runSeed(world, new Prng(1_301_927_136));
    expect(world.done).toContain('start c on alpha');
    expect(world.done.filter((step) => step.startsWith('start b'))).toHaveLength(1);
  });

  it('end an update whose turn waits for the new owner of its former service', () => {
    const world = new RunWorld();
    runSeed(world, new Prng(330_808_279));
    expect(world.done).toEqual(expect.arrayContaining(nodes.map((node) => `start e on ${node}`)));
  });
});
