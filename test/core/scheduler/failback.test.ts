import { expect, test } from 'vitest';
import { configOf } from '../../cli/support/status-fixture.ts';
import { World } from './world.ts';

/** bravo runs a group that prefers alpha, and alpha has just joined. */
function returned() {
  const world = new World(
    configOf(`cluster: test
resources: { db: { agent: "systemd:db" }, web: { agent: "systemd:web" } }
groups: { site: { members: [db, web] } }
rules: [ { prefer: { resource: site, node: alpha, score: 5000 } } ]`),
  );
  for (const node of ['bravo', 'alpha']) {
    world.settle();
    world.add(node);
    world.join(node);
  }
  const probes = Object.fromEntries(
    world.giveOrders().map((it) => [`${it.action} ${it.instance}`, it]),
  );
  const next = () => world.giveOrders().map((it) => `${it.action} ${it.instance} on ${it.node}`);
  return { world, probes, next };
}

test('a failback stops nothing until the returning node has answered the probes of the whole group', () => {
  const { world, probes, next } = returned();
  expect(Object.keys(probes)).toEqual(['probe db', 'probe web']);
  world.answer(probes['probe web']);
  expect(next()).toEqual([]);
  world.answer(probes['probe db']);
  expect(next()).toEqual(['stop web on bravo']);
});

test.each([
  ['web', 'db'],
  ['db', 'web'],
])('after a probe of %s has timed out, it waits for the stop on that node too', (silent, other) => {
  const { world, probes, next } = returned();
  world.answer(probes[`probe ${other}`]);
  const { id: order, node, incarnation } = probes[`probe ${silent}`];
  const silence = { status: 'timed-out', exitCode: 1, reason: 'no answer', durationMs: 20_000 };
  world.apply({ kind: 'result', order, node, incarnation, ...silence });
  expect(next()).toEqual([`stop ${silent} on alpha`]);
});
