import { describe, expect, test } from 'vitest';
import { decide } from '../../../../src/core/scheduler/policy/decide.ts';
import type { Decision } from '../../../../src/core/scheduler/policy/decision.ts';
import type { PolicyInput } from '../../../../src/core/scheduler/policy/input.ts';
import { instanceId, nodeId } from '../../../../src/model/ids.ts';
import type { Reason } from '../../../../src/model/reason.ts';
import {
  clone,
  group,
  instance,
  prefer,
  primitive,
  type SmallCluster,
  smallCluster,
  startAfter,
  together,
} from './small-cluster.ts';

const NEVER = -1_000_000;

function placementReason(decision: Decision, instance: string): Reason | undefined {
  return decision.placements.find((placement) => placement.instance === instance)?.reason;
}

function bars(decision: Decision, instance: string): readonly string[] {
  const reason = placementReason(decision, instance);
  if (reason?.rule !== 'no-node') return [`${reason?.rule}`];
  return reason.refusals.map(({ node, because }) => `${node}: ${because.rule}`);
}

const two = [{ name: 'a' }, { name: 'b' }];

describe('of a seat', () => {
  test('is the rule that prefers its node', () => {
    const decision = decide(
      smallCluster({
        nodes: two,
        resources: [primitive('web')],
        constraints: [prefer('home', 'web', 'b', 100)],
      }),
    );
    expect(placementReason(decision, 'web')).toEqual({
      rule: 'location',
      id: 'home',
      node: 'b',
      score: 100,
    });
  });

  test('is what the caller says of a node, or of a resource there', () => {
    const input = smallCluster({ nodes: two, resources: [primitive('web')] });
    const leaving = { rule: 'node-leaving', node: nodeId('a') } as const;
    const held = {
      rule: 'blocked',
      instance: instanceId('web'),
      node: nodeId('b'),
      text: 'x',
    } as const;
    const nodes = input.nodes.map((node) =>
      node.name === 'a' ? { ...node, refusal: leaving } : node,
    );
    const states = input.states.filter(({ name }) => name !== 'a');
    const bans = [{ resource: 'web', node: 'b', reason: held }];
    const decision = decide({ ...input, nodes, states, bans });
    expect(bars(decision, 'web')).toEqual(['a: node-leaving', 'b: blocked']);
  });

  test('a habit counts where rules open a node, and opens none', () => {
    const reason = { rule: 'stickiness', node: nodeId('b'), score: 5 } as const;
    const bans = [{ resource: 'web', node: 'b', score: 5, reason, isHabit: true }];
    const input = { ...smallCluster({ nodes: two, resources: [primitive('web')] }), bans };
    expect(decide(input).placements[0]?.node).toBe('b');
    const closed = { ...input, options: { ...input.options, isSymmetric: false } };
    expect(decide(closed).placements[0]?.node).toBeUndefined();
  });

  test('is the failure that drove it off the node where it ran', () => {
    const decision = decide(
      smallCluster({
        nodes: [
          {
            name: 'a',
            attributes: { 'fail-count-web': '3' },
            instances: [instance('web', 'started')],
          },
          { name: 'b', instances: [instance('web', 'stopped')] },
        ],
        resources: [primitive('web', { restarts: 2 })],
      }),
    );
    expect(placementReason(decision, 'web')).toMatchObject({
      rule: 'too-many-failures',
      node: 'a',
      failures: 3,
    });
    const stop = decision.steps.find((step) => step.id === 'stop web on a');
    expect(stop?.reason.rule).toBe('too-many-failures');
  });

  test('names for each node everything that bars it', () => {
    const decision = decide(
      smallCluster({
        nodes: [{ name: 'a', attributes: { standby: 'on' } }, { name: 'b' }],
        resources: [primitive('web')],
        constraints: [prefer('not-a', 'web', 'a', NEVER), prefer('not-b', 'web', 'b', NEVER)],
      }),
    );
    expect(bars(decision, 'web')).toEqual(['a: node-standby', 'a: location', 'b: location']);
  });

  test('names the rule that has a group looked for elsewhere only', () => {
    const decision = decide(
      smallCluster({
        nodes: [{ name: 'a' }, { name: 'b', isUp: false }],
        resources: [group('site', [primitive('web')])],
        constraints: [{ ...prefer('home', 'site', 'b', 100), discovery: 'exclusive' }],
      }),
    );
    const reason = placementReason(decision, 'web');
    const refusals = reason?.rule === 'no-node' ? reason.refusals : [];
    expect(refusals[0]?.because).toEqual({
      rule: 'not-searched',
      id: 'home',
      resource: 'web',
      node: 'a',
    });
  });

  test('of the first member of a group names what bars a later one', () => {
    const decision = decide(
      smallCluster({
        nodes: two,
        resources: [group('g', [primitive('ip'), primitive('web')])],
        constraints: [prefer('not-a', 'web', 'a', NEVER), prefer('not-b', 'web', 'b', NEVER)],
      }),
    );
    expect(bars(decision, 'web')).toContain('b: location');
  });

  test('is the limit where a clone has copies enough', () => {
    const decision = decide(
      smallCluster({ nodes: two, resources: [clone('c', primitive('w'), { max: 1 })] }),
    );
    expect(decision.placements).toHaveLength(1);
    const more = decide(
      smallCluster({
        nodes: two.map(({ name }) => ({ name, instances: [instance('w', 'started')] })),
        resources: [clone('c', primitive('w'), { max: 1 })],
      }),
    );
    const spare = more.placements.find((placement) => placement.node === undefined);
    expect(spare?.reason.rule).toMatch(/clone-limit|removed/);
  });
});

describe('of a step', () => {
  test('is the order rule where another restart demands this one', () => {
    const cluster: SmallCluster = {
      nodes: [
        {
          name: 'a',
          attributes: { 'fail-count-db': '1' },
          instances: [instance('db', 'failed'), instance('web', 'started')],
        },
      ],
      resources: [primitive('db'), primitive('web')],
      constraints: [startAfter('db-first', 'db', 'web')],
    };
    const decision = decide(smallCluster(cluster));
    const reasons = new Map(decision.steps.map((step) => [step.id, step.reason]));
    expect(reasons.get('stop db on a')).toMatchObject({ rule: 'failed', instance: 'db' });
    expect(reasons.get('stop web on a')).toMatchObject({ rule: 'order', id: 'db-first' });
    expect(reasons.get('start web on a')).toMatchObject({ rule: 'order', id: 'db-first' });
  });

  test('that cannot be done is that there is no quorum', () => {
    const decision = decide(
      smallCluster({ isQuorate: false, nodes: two, resources: [primitive('web')] }),
    );
    const start = decision.steps.find((step) => step.action === 'start');
    expect(start?.blockedBy).toEqual({ rule: 'no-quorum', policy: 'stop' });
  });
});

describe('scores', () => {
  const inputs: readonly PolicyInput[] = [
    smallCluster({
      nodes: [
        { name: 'a', instances: [instance('ip', 'started'), instance('web', 'started')] },
        ...two.slice(1),
      ],
      resources: [
        primitive('ip', { stickiness: 50 }),
        primitive('web'),
        clone('c', primitive('w'), { max: 1 }),
      ],
      constraints: [
        prefer('home', 'ip', 'b', 20),
        together('both', 'web', 'ip'),
        together('near', 'c', 'web', 30),
      ],
    }),
    smallCluster({
      options: { isSymmetric: false },
      nodes: two,
      resources: [group('g', [primitive('ip'), primitive('web')])],
      constraints: [prefer('in', 'g', 'a', 0)],
    }),
  ];

  test.each(inputs)('are the capped sums of their terms', (input) => {
    const decision = decide(input);
    for (const { instance, node } of decision.placements) {
      const candidates = decision.candidates(instance);
      expect(candidates).toHaveLength(2);
      for (const { score, terms = [] } of candidates) {
        const sum = terms.reduce((all, term) => all + term.score, 0);
        const isBarred = terms.some((term) => term.score <= NEVER);
        expect(score).toBe(isBarred ? NEVER : Math.min(1_000_000, sum));
      }
      if (node !== undefined) expect(candidates[0]?.node).toBe(node);
    }
  });
});
