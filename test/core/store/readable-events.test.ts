import { expect, test } from 'vitest';
import { record } from '../../../src/core/store/event-log.ts';
import { keepReadableEvents } from '../../../src/core/store/readable-events.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { alpha, StoreWorld } from './store-world.ts';

function lowered(from: number, to: number) {
  const world = new StoreWorld(
    configOf('cluster: test\nresources: { app: { agent: "systemd:app" } }'),
  );
  world.join(alpha);
  for (const { node } of world.state.facts().members)
    world.apply({ kind: 'program', node, version: '2', level: from });
  world.apply({ kind: 'raise-level', level: from, by: 'ann' });
  const before = world.state.eventsAfter(0, 1000);
  world.apply({ kind: 'lower-level', level: to, ifVersion: world.state.configVersion, by: 'ann' });
  expect(world.state.level).toBe(to);
  return { before, after: world.state.eventsAfter(0, 1000) };
}

test('going back from level 28 to 27 keeps the events', () => {
  const { before, after } = lowered(28, 27);
  expect(before.length).toBeGreaterThan(1);
  expect(after).toEqual(before);
});

test.each([
  [28, 26],
  [27, 26],
])('going back from level %i to %i deletes them', (from, to) => {
  expect(lowered(from, to).after).toEqual([]);
});

test('an event that the previous release cannot print leaves no gap', () => {
  const state = { level: 28, index: 1, nextEvent: 1, events: [] };
  const reason = { rule: 'after', cause: { rule: 'no-fit-replica' } };
  record(state, 10, { kind: 'node-added', node: 'a' });
  record(state, 20, { kind: 'stopped-by-hand', instance: 'app', node: 'a' });
  record(state, 30, { kind: 'ordered', reason });
  record(state, 40, { kind: 'node-added', node: 'stopped-by-hand' });
  state.events[3].follows = 2;
  keepReadableEvents(state, 27);
  expect(state.events).toMatchObject([
    { number: 3, atMs: 10 },
    { number: 4, atMs: 40, follows: 3 },
  ]);
});
