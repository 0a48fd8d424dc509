import { describe, expect, test } from 'vitest';
import { decide } from '../../../src/core/scheduler/policy/decide.ts';
import type { Decision } from '../../../src/core/scheduler/policy/decision.ts';
import type { MetaInput, ResourceInput } from '../../../src/core/scheduler/policy/input.ts';
import type {
  OperationHistory,
  ResourceHistory,
} from '../../../src/import/pacemaker/history/operation.ts';
import { withHistories } from '../../../src/import/pacemaker/history/with-histories.ts';
import {
  clone,
  primitive,
  type SmallNode,
  smallCluster,
} from '../../core/scheduler/policy/small-cluster.ts';

type RecordedNode = SmallNode & { readonly history: readonly ResourceHistory[] };

/** A record of operations that differ in what is given from a probe that found it stopped. */
function record(resource: string, ...operations: Partial<OperationHistory>[]): ResourceHistory {
  return {
    resource,
    agent: primitive(resource).agent,
    container: undefined,
    lockedAtS: undefined,
    operations: operations.map((operation, index) => ({
      id: `${resource}_last_0`,
      key: `${resource}_monitor_0`,
      task: 'monitor',
      intervalMs: 0,
      callId: index + 1,
      exitCode: 7,
      expectedExitCode: 7,
      status: 0,
      changedAtS: undefined,
      migrateSource: undefined,
      migrateTarget: undefined,
      definition: 'same',
      ...operation,
    })),
  };
}

function decideFor(nodes: readonly RecordedNode[], resource: ResourceInput): Decision {
  const input = smallCluster({ nodes, resources: [resource] });
  const states = input.states.map((state, i) => ({ ...state, history: nodes[i]?.history ?? [] }));
  return decide(withHistories(input, states));
}

function placesOf(decision: Decision, instance: string): readonly string[] {
  const placement = decision.placements.find((item) => item.instance === instance);
  return (placement?.places ?? []).map(({ node, role }) => `${role} on ${node}`);
}

function decideOn(nodes: readonly RecordedNode[], meta: MetaInput = {}): Decision {
  return decideFor(nodes, primitive('web', meta));
}

describe('a probe', () => {
  test.each([
    ['the program is missing', 5],
    ['the parameters are wrong', 2],
  ])('that finds that %s says that it does not run, and bars the node', (_, exitCode) => {
    const decision = decideOn([
      { name: 'a', history: [record('web', { exitCode, expectedExitCode: 7 })] },
      { name: 'b', history: [record('web', {})] },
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
      { name: 'b', history: [record('web', {})] },
    ]);
    expect(placesOf(decision, 'web')).toEqual(['started on a']);
  });

  test('under way on one node does not tie a copy of a clone to that node', () => {
    const pending = record('w', { callId: -1, exitCode: 193, status: -1 });
    const decision = decideFor(
      [
        { name: 'a', history: [pending] },
        { name: 'b', history: [record('w', { task: 'start', exitCode: 0, expectedExitCode: 0 })] },
      ],
      clone('c', primitive('w'), { max: 1 }),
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
