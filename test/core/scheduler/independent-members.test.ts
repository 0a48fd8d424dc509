import { expect, test } from 'vitest';
import { type ClusterConfig, defaultNode, defaultOptions } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { instanceId, nodeId, resourceId } from '../../../src/model/ids.ts';
import { fc, runs } from '../../properties.ts';
import { happen, heal, newWorld } from './happen.ts';
import { happenings, nodeNames } from './random-cluster.ts';
import { primitiveConfig } from './script.ts';

const idOf = (at: number): string => `m${at}`;

/** One group of independent members, of which some wait for earlier ones. */
const configs: fc.Arbitrary<ClusterConfig> = fc
  .tuple(
    fc.array(fc.constantFrom('', '', 'restarts=0', 'stopped'), { minLength: 2, maxLength: 5 }),
    fc.array(fc.tuple(fc.nat({ max: 4 }), fc.nat({ max: 4 })), { maxLength: 5 }),
  )
  .map(([words, pairs]) => ({
    name: 'random',
    options: defaultOptions,
    nodes: Object.fromEntries(nodeNames.map((name) => [name, defaultNode])),
    resources: [
      {
        kind: 'group',
        id: resourceId('g'),
        members: words.map((word, at) => primitiveConfig(idOf(at), [word])),
        meta: { independent: true },
      },
    ],
    rules: pairs
      .filter(([first, then]) => first < then && then < words.length)
      .map(([first, then], at) => ({
        kind: 'order',
        id: `o${at}`,
        first: resourceId(idOf(first)),
        then: resourceId(idOf(then)),
        strength: 'mandatory',
        symmetrical: false,
        restart: false,
      })),
  }));

test('independent members never run on two nodes, and come to rest whatever happens', () => {
  fc.assert(
    fc.property(configs, happenings, (config, items) => {
      const world = newWorld(config);
      for (const item of items) {
        happen(world, item);
        const { instances, members } = world.state.facts();
        const isMember = (node: string): boolean =>
          members.some((it) => it.node === node && it.presence === 'joined');
        const owned = instances.filter((it) => it.assignment !== undefined && isMember(it.node));
        expect(new Set(owned.map(({ node }) => node)).size).toBeLessThan(2);
      }
      heal(world);
      expect(world.plan().actions.filter(({ blockedBy }) => blockedBy === undefined)).toEqual([]);
    }),
    runs(60),
  );
});

test('the failure of an independent member restarts only that member', () => {
  fc.assert(
    fc.property(configs, fc.nat({ max: 4 }), (config, at) => {
      const world = newWorld(config);
      world.settle(100);
      const instance = instanceId(idOf(at));
      const [group] = config.resources;
      const [node] = world.placesOf(instance);
      const mayRestart = group?.kind === 'group' && group.members[at]?.meta.restarts !== 0;
      if (node === undefined || !mayRestart) return;
      world.fail(instance, nodeId(node), { exitCode: 7, reason: 'died' });
      expect(world.settle(100)).toEqual(
        ['stop', 'start'].map((it) => `${it} ${instance} on ${node}`),
      );
    }),
    runs(30),
  );
});

const file = `cluster: shop
resources:
  a: { agent: "systemd:a", independent: true }
  b: { agent: "systemd:b" }
groups:
  g: { members: [a, b] }
`;

test('a rule may order an independent member after a later one, and is written as it was read', () => {
  const read = readConfig(`${file}rules: [order: { first: b, then: a, restart: false }]`);
  expect(read.kind === 'valid' && writeConfig(read.config)).toContain(
    'order: { first: b, then: a, restart: false }',
  );
});

test.each([
  ['clones: { c: { of: g } }', 'each copy of c runs with all its members'],
  ['defaults: { resources: { independent: true } }', 'cannot be a default'],
  ['rules: [order: { first: a, then: b, restart: false, optional: true }]', 'cannot be combined'],
  ['rules: [order: { first: stop a, then: b, restart: false }]', 'an action other than start'],
  ['rules: [order: { first: a, then: b }, order: { first: b, then: a }]', 'closes a cycle'],
])('beside an independent member, %s is refused', (more, words) => {
  expect(JSON.stringify(readConfig(file + more))).toContain(words);
});
