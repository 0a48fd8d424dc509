import { describe, expect, test } from 'vitest';
import { decide } from '../../../../src/core/scheduler/policy/decide.ts';
import type { Decision } from '../../../../src/core/scheduler/policy/decision.ts';
import type {
  MetaInput,
  OperationHistory,
  ResourceHistory,
} from '../../../../src/core/scheduler/policy/input.ts';
import { resourceId } from '../../../../src/model/ids.ts';
import { clone, past, primitive, type SmallNode, smallCluster } from './small-cluster.ts';

/** A record of operations that differ from a successful probe in what is given. */
function record(resource: string, ...operations: Partial<OperationHistory>[]): ResourceHistory {
  const [base] = past(resource, 'stopped').operations;
  if (base === undefined) throw new Error('no operation to start from');
  return {
    ...past(resource, 'stopped'),
    operations: operations.map((operation, index) => ({
      ...base,
      callId: index + 1,
      ...operation,
    })),
  };
}

function placesOf(decision: Decision, instance: string): readonly string[] {
  const placement = decision.placements.find((item) => item.instance === instance);
  return (placement?.places ?? []).map(({ node, role }) => `${role} on ${node}`);
}

function decideOn(nodes: readonly SmallNode[], meta: MetaInput = {}): Decision {
  return decide(smallCluster({ nodes, resources: [primitive('web', meta)] }));
}

describe('a probe', () => {
  test.each([
    ['the program is missing', 5],
    ['the parameters are wrong', 2],
  ])('that finds that %s says that it does not run, and bars the node', (_, exitCode) => {
    const decision = decideOn([
      { name: 'a', history: [record('web', { exitCode, expectedExitCode: 7 })] },
      { name: 'b', history: [past('web', 'stopped')] },
    ]);
    expect(placesOf(decision, 'web')).toEqual([]);
    expect(decision.placements[0]?.node).toBe('b');
    const [, barred] = decision.candidates('web');
    expect(barred).toMatchObject({ node: 'a', score: -1_000_000 });
    expect(barred?.reasons).toContainEqual(expect.objectContaining({ rule: 'unusable', exitCode }));
  });

  test('that fails otherwise counts as active, since nobody knows', () => {
    const failed = record('web', { exitCode: 1, expectedExitCode: 7, status: 4 });
    const decision = decideOn([
      { name: 'a', history: [failed] },
      { name: 'b', history: [past('web', 'stopped')] },
    ]);
    expect(placesOf(decision, 'web')).toEqual(['started on a']);
  });

  test('under way on one node does not tie a copy of a clone to that node', () => {
    const pending = record('w', { callId: -1, exitCode: 193, status: -1 });
    const decision = decide(
      smallCluster({
        nodes: [
          { name: 'a', history: [pending] },
          { name: 'b', history: [past('w', 'started')] },
        ],
        resources: [clone('c', primitive('w'), { max: 1 })],
      }),
    );
    expect(decision.placements.map(({ instance, node }) => `${instance} ${node}`)).toEqual([
      'w:0 b',
    ]);
  });
});

describe('a start', () => {
  test('under way counts as active', () => {
    const decision = decideOn([
      {
        name: 'a',
        history: [record('web', { task: 'start', callId: -1, exitCode: 193, status: -1 })],
      },
    ]);
    expect(placesOf(decision, 'web')).toEqual(['started on a']);
  });

  test('that failed long ago is forgotten with its failure timeout', () => {
    const failure: Partial<OperationHistory> = {
      id: 'web_last_failure_0',
      task: 'start',
      exitCode: 1,
      expectedExitCode: 0,
      status: 4,
      changedAtS: 900_000,
    };
    const nodes = [
      {
        name: 'a',
        attributes: { 'fail-count-web': '1000000', 'last-failure-web': '900000' },
        history: [record('web', failure)],
      },
    ];
    expect(decideOn(nodes).placements[0]?.node).toBeUndefined();
    expect(decideOn(nodes, { failureWindowMs: 60_000 }).placements[0]?.node).toBe('a');
  });
});

test('records of operations that say nothing about what runs are passed over', () => {
  const decision = decideOn([
    {
      name: 'a',
      history: [record('web', { task: 'notify', exitCode: 0 }, { task: 'cancel', exitCode: 0 })],
    },
  ]);
  expect(placesOf(decision, 'web')).toEqual([]);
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
