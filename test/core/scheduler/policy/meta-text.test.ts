import { expect, test } from 'vitest';
import { decide } from '../../../../src/core/scheduler/policy/decide.ts';
import type { MetaInput } from '../../../../src/core/scheduler/policy/input.ts';
import { FOREVER_MS } from '../../../../src/model/config.ts';
import { group, prefer, primitive, smallCluster } from './small-cluster.ts';

test.each<[string, MetaInput, string]>([
  ['rack', { more: { rack: 'r7' } }, 'r7'],
  ['resource-stickiness', { stickiness: 50 }, '50'],
  ['is-managed', { managed: true }, 'true'],
  ['target-role', { targetRole: 'started' }, 'Started'],
  ['migration-threshold', { restarts: 2 }, '3'],
  ['failure-timeout', { failureWindowMs: 600_000 }, '600s'],
  ['failure-timeout', { failureWindowMs: FOREVER_MS }, '0'],
  ['multiple-active', { multiplyActive: 'stop' }, 'stop_only'],
])('a condition reads meta.%s of %o, which the group gives, as %s', (name, meta, text) => {
  const test = { kind: 'compare', name: 'x', sign: '=', value: name, from: 'meta' } as const;
  const rules = [{ score: 10, role: undefined, test }];
  const decision = decide(
    smallCluster({
      nodes: [
        { name: 'a', attributes: { x: 'other' } },
        { name: 'b', attributes: { x: text } },
      ],
      resources: [{ ...group('site', [primitive('web', { more: { own: 'yes' } })]), meta }],
      constraints: [{ ...prefer('same', 'web', 'a', 0), node: undefined, rules }],
    }),
  );
  expect(decision.placements[0]?.node).toBe('b');
});
