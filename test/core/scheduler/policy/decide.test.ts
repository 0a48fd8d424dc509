import { describe, expect, test } from 'vitest';
import { decide } from '../../../../src/core/scheduler/policy/decide.ts';
import type { Decision, Step } from '../../../../src/core/scheduler/policy/decision.ts';
import type { LocationInput, Test } from '../../../../src/core/scheduler/policy/input.ts';
import { resourceId } from '../../../../src/model/ids.ts';
import {
  clone,
  group,
  instance,
  prefer,
  primitive,
  type SmallNode,
  smallCluster,
} from './small-cluster.ts';

function attributeIs(name: string, value: string): Test {
  return { kind: 'compare', name, sign: '=', value, from: 'text' };
}

function stepOf(decision: Decision, id: string): Step {
  const found = decision.steps.find((step) => step.id === id);
  if (found === undefined) {
    throw new Error(`no step "${id}" among ${decision.steps.map((step) => step.id).join(', ')}`);
  }
  return found;
}

function idsOf(decision: Decision): readonly string[] {
  return decision.steps.map((step) => step.id).sort();
}

describe('a resource that may be on some nodes only', () => {
  const onCompute: LocationInput = {
    ...prefer('on-compute', 'web', 'a', 0),
    discovery: 'exclusive',
    node: undefined,
    rules: [{ score: 0, role: undefined, test: attributeIs('role', 'compute') }],
  };
  const steps = (nodes: readonly SmallNode[], constraint: LocationInput): readonly string[] =>
    idsOf(
      decide(smallCluster({ nodes, resources: [primitive('web')], constraints: [constraint] })),
    );

  test('is started nowhere as long as no node is one of them', () => {
    expect(steps([{ name: 'a' }, { name: 'b' }], onCompute)).toEqual([]);
    const compute = { name: 'b', attributes: { role: 'compute' } };
    expect(steps([{ name: 'a' }, compute], onCompute)).toContain('start web on b');
  });

  test('runs anywhere when the rule names a node that does not exist, as with Pacemaker', () => {
    const elsewhere = { ...prefer('home', 'web', 'gone', 10), discovery: 'exclusive' as const };
    expect(steps([{ name: 'a' }], elsewhere)).toContain('start web on a');
  });
});

describe('steps', () => {
  test('of a first start: probes everywhere, then the start', () => {
    const decision = decide(
      smallCluster({ nodes: [{ name: 'a' }, { name: 'b' }], resources: [primitive('web')] }),
    );
    expect(idsOf(decision)).toEqual(['probe web on a', 'probe web on b', 'start web on a']);
    const start = stepOf(decision, 'start web on a');
    expect([...start.after].sort()).toEqual(['probe web on a', 'probe web on b']);
    expect(start.blockedBy).toBeUndefined();
    expect(stepOf(decision, 'probe web on a').reason.rule).toBe('not-probed');
  });

  test('of a group wait for each other although only points of no substance lie between', () => {
    const known = [instance('one', 'stopped'), instance('two', 'stopped')];
    const decision = decide(
      smallCluster({
        nodes: [{ name: 'a', instances: known }],
        resources: [group('g', [primitive('one'), primitive('two')])],
      }),
    );
    expect(idsOf(decision)).toEqual(['start one on a', 'start two on a']);
    expect(stepOf(decision, 'start two on a').after).toEqual(['start one on a']);
  });

  test('after a fencing wait for it, and none stops what the fencing ends', () => {
    const fence = {
      ...primitive('power'),
      agent: { ...primitive('x').agent, isFenceDevice: true },
    };
    const decision = decide(
      smallCluster({
        options: { fencing: 'on' },
        nodes: [
          {
            name: 'a',
            isUp: false,
            instances: [instance('web', 'started'), instance('power', 'stopped')],
          },
          { name: 'b', instances: [instance('web', 'stopped'), instance('power', 'started')] },
        ],
        resources: [fence, primitive('web')],
      }),
    );
    expect(idsOf(decision)).toEqual(['fence a', 'start web on b']);
    expect(stepOf(decision, 'start web on b').after).toEqual(['fence a']);
    expect(stepOf(decision, 'fence a').fence).toBe('reboot');
  });
});

describe('seats', () => {
  test('tell of what an instance is a part, where it is, and where it shall be', () => {
    const decision = decide(
      smallCluster({
        nodes: [
          { name: 'a', instances: [instance('db', 'promoted')] },
          { name: 'b', instances: [instance('db', 'stopped')] },
        ],
        resources: [clone('dbs', primitive('db'), { promotable: true })],
      }),
    );
    const told = decision.placements.map(({ instance, resource, unit, places, node, role }) => {
      return { instance, resource, unit, places, node, role };
    });
    const base = { resource: 'db', unit: ['dbs'] };
    expect(told).toContainEqual({
      ...base,
      instance: 'db:0',
      places: [{ node: 'a', role: 'promoted' }],
      node: 'a',
      role: 'unpromoted',
    });
    expect(told).toContainEqual({
      ...base,
      instance: 'db:1',
      places: [],
      node: 'b',
      role: 'unpromoted',
    });
  });

  test('where nothing can run name what is wrong with each node', () => {
    const decision = decide(
      smallCluster({
        nodes: [
          { name: 'a', attributes: { standby: 'on' } },
          { name: 'b', isUp: false },
        ],
        resources: [primitive('web')],
      }),
    );
    expect(decision.placements[0]?.node).toBeUndefined();
    expect(decision.placements[0]?.reason).toEqual({
      rule: 'no-node',
      resource: 'web',
      refusals: [
        { node: 'a', because: { rule: 'node-standby', node: 'a' } },
        { node: 'b', because: { rule: 'not-joined', node: 'b' } },
      ],
    });
  });
});

test('a copy whose failed stop is ignored counts as stopped', () => {
  const onFail = { name: 'stop', intervalMs: 0, role: undefined, isEnabled: true };
  const placesWith = (response: 'ignore' | undefined): readonly unknown[] => {
    const web = { ...primitive('web'), operations: [{ ...onFail, onFail: response }] };
    const input = smallCluster({ nodes: [{ name: 'a' }], resources: [clone('c', web)] });
    const failed = { task: 'stop', intervalMs: 0 };
    const instances = [{ resource: 'web', role: 'started', failed } as const];
    const states = input.states.map((state) => ({ ...state, instances }));
    return decide({ ...input, states }).placements.flatMap(({ places }) => places);
  };
  expect(placesWith(undefined)).toHaveLength(1);
  expect(placesWith('ignore')).toEqual([]);
});

test('what is complete needs no probes', () => {
  const input = smallCluster({ nodes: [{ name: 'a' }], resources: [primitive('web')] });
  const ids = (decision: Decision): readonly string[] => decision.steps.map((step) => step.id);
  expect(ids(decide(input))).toContain('probe web on a');
  expect(ids(decide({ ...input, isAllKnown: true }))).toEqual(['start web on a']);
});

test('a wish from outside bars a node, or draws to it, with its own reason', () => {
  const nodes = [{ name: 'a' }, { name: 'b' }];
  const input = smallCluster({ nodes, resources: [primitive('web')] });
  const reason = { rule: 'restart-asked', resource: resourceId('web') } as const;
  const barred = decide({ ...input, bans: [{ resource: 'web', node: 'a', reason }] });
  expect(barred.placements[0]?.node).toBe('b');
  const drawn = decide({ ...input, bans: [{ resource: 'web', node: 'b', reason, score: 5 }] });
  expect(drawn.placements[0]?.node).toBe('b');
  expect(drawn.candidates('web')[0]?.terms).toEqual([{ score: 5, reason }]);
});
