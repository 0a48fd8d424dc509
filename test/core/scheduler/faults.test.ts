import { describe, expect, test } from 'vitest';
import type { ResourceConfig } from '../../../src/model/config.ts';
import { nodeId, primitiveOf } from '../../../src/model/ids.ts';
import { works } from '../../../src/model/status.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { fc, runs } from '../../properties.ts';
import { heal, newWorld } from './happen.ts';
import { nodeNames, configs as plainConfigs } from './random-cluster.ts';
import { featureConfigs } from './random-features.ts';
import type { World } from './world.ts';

const configs = fc.oneof(plainConfigs, featureConfigs);
const faulty = fc.subarray([...nodeNames], { minLength: 1 });
const addresses = fc.array(fc.boolean(), { minLength: 8, maxLength: 8 });

/** Only floating addresses need `reach`. */
function asAddress(resource: ResourceConfig): ResourceConfig {
  if (resource.kind === 'primitive') return { ...resource, agent: { kind: 'address' } };
  if (resource.kind !== 'group' || resource.warmStandby) return resource;
  return {
    ...resource,
    members: resource.members.map((it) => ({ ...it, agent: { kind: 'address' } })),
  };
}

/** Any cluster at rest, in which some nodes then report this state of `reach`. */
function check(value: string, expectation: (world: World, before: readonly string[]) => void) {
  const property = fc.property(configs, addresses, faulty, (config, isAddress, names) => {
    const resources = config.resources.map((it, at) =>
      isAddress[at] === false ? it : asAddress(it),
    );
    const world = newWorld({ ...config, resources });
    heal(world);
    const before = servicesOf(world);
    report(world, names, value);
    expectation(world, before);
  });
  fc.assert(property, runs(40));
}

function report(world: World, names: readonly string[], value: string) {
  for (const node of names.map(nodeId)) {
    const incarnation = world.incarnation(node);
    world.apply({ kind: 'attribute', node, incarnation, name: 'reach', value, by: 'test' });
  }
}

function servicesOf({ state }: World) {
  return state
    .facts()
    .instances.filter(works)
    .flatMap(({ instance, role }) => [
      `${primitiveOf(instance)} started`,
      `${primitiveOf(instance)} ${role}`,
    ]);
}

describe('faults of any nodes, under any rules', () => {
  test('end no service, and the cluster comes to rest', () => {
    check('down', (world, before) => {
      world.settle();
      expect(servicesOf(world)).toEqual(expect.arrayContaining([...before]));
    });
  });

  test('move nothing while they only keep resources from arriving', () => {
    check('unsteady', (world) => {
      expect(world.settle().filter((order) => /^(stop|demote)/.test(order))).toEqual([]);
    });
  });
});

test('the preference of a dependent does not leave its primary only nodes without room', () => {
  const world = newWorld(
    configOf(`
cluster: racks
options: { placement: minimal }
nodes:
  alpha: { attributes: { rack: r0 }, capacity: { memory: 2 } }
  bravo: { attributes: { rack: r0 }, capacity: { memory: 4 } }
  charlie: { attributes: { rack: r1 }, capacity: { memory: 2 } }
  delta: { attributes: { rack: r1 }, capacity: { memory: 3 } }
resources:
  ip: { agent: address, with: { ip: 10.0.0.1/24 }, stickiness: 50, uses: { memory: 3 } }
  a: { agent: "systemd:a", priority: 3 }
  b: { agent: "systemd:b", priority: 3 }
groups: { g: { members: [a, b] } }
rules:
  - prefer: { resource: b, node: delta, score: infinity }
  - apart: { dependent: g, with: ip, by: rack }
`),
  );
  heal(world);
  const before = servicesOf(world);
  report(world, ['alpha', 'bravo'], 'down');
  world.settle();
  expect(servicesOf(world)).toEqual(before);
});
