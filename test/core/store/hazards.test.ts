import { describe, expect, test } from 'vitest';
import { GuardPlan } from '../../../src/core/node/members/guard-plan.ts';
import { leaseClasses } from '../../../src/core/node/observe/lease-classes.ts';
import { unstoppable } from '../../../src/model/lease/unstoppable.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { alpha, beta, StoreWorld } from './store-world.ts';

const device = 'fencing: { devices: { pdu: { agent: fence_apc, nodes: { alpha: 1, beta: 2 } } } }';

/** alpha runs `app`. */
function running({ settings = '', fencing = '', level = 28 } = {}) {
  const options = 'options: { two-node: false, takeover: lease }';
  const world = new StoreWorld(
    configOf(
      `cluster: test\n${options}\n${fencing}\nresources: { app: { agent: "systemd:app", ${settings} } }`,
    ),
  );
  world.join(alpha, beta);
  for (const node of [alpha, beta]) world.apply({ kind: 'program', node, version: '2', level });
  world.apply({ kind: 'raise-level', level, by: 'ann' });
  world.answer(world.order('probe', 'app', beta), 7);
  world.start('app', alpha);
  const incarnation = world.incarnation(alpha);
  return {
    world,
    report: (hazards, node = alpha) =>
      world.apply({ kind: 'hazards', instance: 'app', node, ...hazards }),
    kind: () => leaseClasses(world.state, 'app')[0]?.kind,
    isStopped: (plan = new GuardPlan()) =>
      plan.entries({ state: world.state, self: alpha })[0].stops === true,
    lose(proof = 'lease') {
      world.apply({ kind: 'lost', node: alpha, incarnation });
      world.apply({ kind: 'down', node: alpha, incarnation, proof });
    },
  };
}

describe('a resource that must not be paused', () => {
  const stops = 'it holds a lock';

  test('is stopped with the lease, and does not continue after a loss', () => {
    const { world, report, kind, isStopped, lose } = running();
    expect([kind(), isStopped()]).toEqual(['pause', false]);
    report({ stops });
    expect([kind(), isStopped()]).toEqual(['stop', true]);
    lose();
    expect(world.state.instance('app', alpha).isResumable).toBeUndefined();
  });

  test('is paused if the configuration says so', () => {
    const { report, kind, isStopped } = running({ settings: 'on-lease-lost: pause' });
    report({ stops });
    expect([kind(), isStopped()]).toEqual(['pause', false]);
  });

  test('is stopped by its node before the log can have that, as during an upgrade', () => {
    const { world, report, isStopped } = running({ level: 27 });
    const plan = new GuardPlan();
    expect(isStopped(plan)).toBe(false);
    plan.found({ instance: 'app', stops });
    report({ stops });
    expect([isStopped(plan), world.state.hazards]).toEqual([true, undefined]);
  });

  test('is judged by its owner alone, and the previous level knows nothing of it', () => {
    const { world, report, kind } = running();
    report({ stops });
    report({}, beta);
    expect(kind()).toBe('stop');
    world.apply({
      kind: 'lower-level',
      level: 27,
      ifVersion: world.state.configVersion,
      by: 'ann',
    });
    expect(world.state.facts()).not.toHaveProperty('hazards');
  });
});

describe('a unit that outlives the lease', () => {
  const outlives = 'the kernel keeps it';

  test('gets the warning, and is listed after the loss of its node', () => {
    const { world, report, kind, lose } = running();
    report({ outlives });
    expect(kind()).toBe('unstoppable');
    expect(unstoppable(world.state.config, false, world.state)).toEqual([
      { resource: 'app', why: outlives },
    ]);
    lose();
    expect(world.state.member(alpha).outlasting).toEqual(['app']);
    expect(world.order('start', 'app', beta)).toBeDefined();
  });

  test('waits for a fence device', () => {
    const { world, report, lose } = running({ fencing: device });
    report({ outlives });
    lose();
    expect(world.order('start', 'app', beta)).toBeUndefined();
    lose('fencing');
    expect(world.order('start', 'app', beta)).toBeDefined();
  });

  test('waits no longer when its owner has found all of its work', () => {
    const { world, report, lose } = running({ fencing: device });
    report({ outlives });
    report({});
    lose();
    expect(world.order('start', 'app', beta)).toBeDefined();
  });
});
