import { describe, expect, test } from 'vitest';
import type { ResourceConfig } from '../../../src/model/config.ts';
import { nodeId, primitiveOf } from '../../../src/model/ids.ts';
import { works } from '../../../src/model/status.ts';
import { fc, runs } from '../../properties.ts';
import { heal, newWorld } from './happen.ts';
import { nodeNames, configs as plainConfigs } from './random-cluster.ts';
import { featureConfigs } from './random-features.ts';
import type { World } from './world.ts';

/** With capacities the policy itself may not come to rest after a ban, if a preference is infinite. */
const configs = fc
  .oneof(plainConfigs, featureConfigs)
  .map((config) => ({ ...config, options: { ...config.options, placement: 'default' } }));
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
    for (const node of names.map(nodeId)) {
      const incarnation = world.incarnation(node);
      world.apply({ kind: 'attribute', node, incarnation, name: 'reach', value, by: 'test' });
    }
    expectation(world, before);
  });
  fc.assert(property, runs(40));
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
