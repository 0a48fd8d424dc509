import { describe, expect, test } from 'vitest';
import { decide } from '../../../../src/core/scheduler/policy/decide.ts';
import type {
  ConstraintInput,
  ResourceInput,
} from '../../../../src/core/scheduler/policy/input.ts';
import { INFINITE } from '../../../../src/core/scheduler/policy/scores.ts';
import { group, prefer, primitive, smallCluster, together } from './small-cluster.ts';

const nodes = ['a', 'b', 'c'].map((name) => ({ name }));

describe('a later member of a group with a mandatory colocation', () => {
  function places(...constraints: readonly ConstraintInput[]): Readonly<Record<string, string>> {
    const resources = [group('shop', [primitive('ip'), primitive('web')]), primitive('db')];
    const final = decide(smallCluster({ nodes, resources, constraints })).final();
    return Object.fromEntries(final.resources.map(({ id, node }) => [id, node]));
  }
  const webWithDb = together('with', 'web', 'db');

  test('takes the whole group to its primary', () => {
    expect(places(webWithDb, prefer('p', 'db', 'c', INFINITE))).toEqual({
      ip: 'c',
      web: 'c',
      db: 'c',
    });
  });

  test('takes the whole group away from a resource that it must be apart from', () => {
    const rules = [prefer('p', 'db', 'a', INFINITE), prefer('q', 'ip', 'a', 10)];
    expect(places(together('apart', 'web', 'db', -INFINITE), ...rules)).toEqual({
      ip: 'b',
      web: 'b',
      db: 'a',
    });
  });

  test('does not stop the members before it if its primary cannot run', () => {
    const bans = nodes.map(({ name }) => prefer(name, 'db', name, -INFINITE));
    expect(places(webWithDb, ...bans)).toEqual({ ip: 'a' });
  });

  test('does not take the group to a node where it cannot run itself', () => {
    const rules = [
      prefer('a', 'db', 'a', -INFINITE),
      prefer('b', 'db', 'b', -INFINITE),
      prefer('c', 'web', 'c', -INFINITE),
    ];
    expect(places(webWithDb, ...rules)).toEqual({ ip: 'a', db: 'c' });
  });

  test('leaves the choice to the first member if its primary follows that one', () => {
    const rules = [together('back', 'db', 'ip'), prefer('p', 'ip', 'b', 10)];
    expect(places(webWithDb, ...rules)).toEqual({ ip: 'b', web: 'b', db: 'b' });
  });
});

test('the resource inside a bundle uses the capacity of the host', () => {
  const bundle: ResourceInput = {
    ...primitive('box'),
    kind: 'bundle',
    children: [{ ...primitive('web'), utilization: { cpu: 4 } }],
    bundle: {
      engine: 'podman',
      replicas: 1,
      replicasPerHost: 1,
      promotedMax: 0,
      firstAddress: undefined,
      hasControlPort: true,
    },
  };
  const input = smallCluster({ nodes, resources: [bundle], options: { placement: 'utilization' } });
  const sized = input.nodes.map((node) => ({
    ...node,
    utilization: { cpu: node.name === 'b' ? 4 : 2 },
  }));
  expect(decide({ ...input, nodes: sized }).final().resources).toEqual([
    { id: 'box[0]', node: 'b', role: 'Started' },
  ]);
});
