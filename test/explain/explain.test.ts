import { describe, expect, test } from 'vitest';
import { type ExplainInput, explain } from '../../src/explain/explain.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';
import type { PlannedAction } from '../../src/model/plan.ts';
import type { Reason } from '../../src/model/reason.ts';
import { member, running } from '../cli/support/status-fixture.ts';
import { primitiveConfig } from '../core/scheduler/script.ts';

const web = resourceId('web');
const alpha = nodeId('alpha');

function input(reason: Reason, change: Partial<ExplainInput> = {}): ExplainInput {
  return {
    resources: [primitiveConfig('web')],
    assignments: [{ instance: instanceId('web'), resource: web, node: undefined, reason }],
    actions: [],
    facts: { index: 1, members: [], instances: [], orders: [], failures: [] },
    quorate: true,
    ...change,
  };
}

describe('why', () => {
  test('says the cause first and the next command last', () => {
    const found = explain(input({ rule: 'intended-stop', resource: web }), web);
    expect(found).toEqual({
      statement: 'web is set to stopped, so web does not run',
      sentence: 'web is set to stopped, so web does not run; next: holdfast resource start web',
      state: 'stopped',
      reason: { rule: 'intended-stop', resource: web },
      causes: [{ rule: 'intended-stop', resource: web }],
      command: 'holdfast resource start web',
    });
  });

  test('names the missing majority before any other cause', () => {
    const reason: Reason = { rule: 'node-standby', node: alpha };
    const found = explain(input(reason, { quorate: false }), web);
    expect(found?.state).toBe('unknown');
    expect(found?.command).toBe('holdfast quorum status');
  });

  test('says of a cluster that was stopped who did it, and how it starts again', () => {
    const halt = { by: 'root@alpha', sinceMs: 1, until: 'boot' } as const;
    const facts = { ...input({ rule: 'node-left', node: alpha }).facts, halt };
    const found = explain(input({ rule: 'node-left', node: alpha }, { facts }), web);
    expect(found?.sentence).toBe(
      'the cluster was stopped by root@alpha, so web does not run; next: holdfast cluster start',
    );
  });

  test('tells what a start is waiting for', () => {
    const probe: PlannedAction = {
      id: 'probe web on bravo',
      action: 'probe',
      instance: instanceId('web'),
      node: nodeId('bravo'),
      inFlight: true,
      after: [],
      blockedBy: undefined,
      takeover: false,
      reason: { rule: 'new-member', node: nodeId('bravo') },
    };
    const start: PlannedAction = {
      ...probe,
      id: 'start web on alpha',
      action: 'start',
      node: alpha,
      inFlight: false,
      after: [probe.id],
    };
    const reason: Reason = { rule: 'balance', node: alpha };
    const found = explain(input(reason, { actions: [probe, start] }), web);
    expect(found?.sentence).toBe(
      'the probe of web on bravo has not finished yet, so web is not started on alpha yet',
    );
  });

  test('names a lost node once, with the proof that a resource waits for', () => {
    const reason: Reason = {
      rule: 'waits-for-lost-node',
      resource: web,
      node: alpha,
      needsProof: true,
    };
    // The end of the lease does not stop a container of Docker, and a device can prove the node off.
    const docker = { kind: 'ocf', provider: 'heartbeat', type: 'docker' } as const;
    const found = explain(
      input(reason, {
        resources: [{ ...primitiveConfig('web'), agent: docker }],
        options: { maintenance: false, stopAll: false, takeover: 'lease' },
        facts: {
          ...input(reason).facts,
          members: [member('alpha', { presence: 'lost' }), member('bravo')],
          instances: [running('web', 'alpha', 1000)],
        },
        canBeFenced: () => true,
      }),
      web,
    );
    expect(found?.causes).toEqual([reason]);
  });

  test('knows nothing of what nobody configured', () => {
    const found = explain(input({ rule: 'cluster-maintenance' }), resourceId('other'));
    expect(found).toBeUndefined();
  });

  test('says of a promotable clone where it is promoted, or why nowhere', () => {
    const reason: Reason = { rule: 'should-run', resource: web };
    const copies = [0, 1].map((number) => ({
      instance: instanceId(`web:${number}`),
      resource: web,
      node: nodeId(number === 0 ? 'alpha' : 'bravo'),
      reason,
    }));
    const facts = {
      index: 1,
      members: ['alpha', 'bravo'].map((name) => member(name)),
      instances: copies.map(({ instance, node }) => ({
        ...running('web', node, 1000),
        instance,
      })),
      orders: [],
      failures: [],
    };
    const [first, second] = copies;
    if (first === undefined || second === undefined) throw new RangeError('two copies');
    const promoted = [first, { ...second, role: 'promoted' as const }];
    expect(explain(input(reason, { assignments: promoted, facts }), web)?.statement).toBe(
      'no rule excludes these nodes, so web runs on alpha and bravo and is promoted on bravo',
    );
    const notPromoted: Reason = {
      rule: 'not-promotable',
      instance: first.instance,
      node: alpha,
      score: -1,
    };
    const nowhere = copies.map((copy) => ({ ...copy, notPromoted }));
    expect(explain(input(reason, { assignments: nowhere, facts }), web)?.statement).toMatch(
      /^no rule excludes these nodes, so web runs on alpha and bravo, but no copy is promoted: the agent /,
    );
  });
});
