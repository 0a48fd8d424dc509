import { describe, expect, test } from 'vitest';
import { decide } from '../../../../src/core/scheduler/policy/decide.ts';
import type { PolicyInput } from '../../../../src/core/scheduler/policy/input.ts';
import { clone, instance, prefer, primitive, smallCluster, together } from './small-cluster.ts';

describe('clones', () => {
  test('without a quorum the promotion that would follow a start is told as one that cannot be done', () => {
    const known = [instance('db', 'stopped')];
    const promoted = { ...prefer('main', 'dbs', 'a', 10), role: 'promoted' as const };
    const decision = decide(
      smallCluster({
        isQuorate: false,
        nodes: [
          { name: 'a', instances: known },
          { name: 'b', instances: known },
        ],
        resources: [clone('dbs', primitive('db'), { promotable: true })],
        constraints: [promoted],
      }),
    );
    const told = decision.changes().map(({ action, node, blocked }) => [action, node, blocked]);
    expect(told.toSorted()).toEqual([
      ['promote', 'a', true],
      ['start', 'b', true],
    ]);
  });

  describe('of which one must be apart from the other', () => {
    const known = ['web', 'job'].map((name) => instance(name, 'stopped'));
    const input = smallCluster({
      nodes: [
        { name: 'a', instances: known },
        { name: 'b', instances: known },
      ],
      resources: [
        clone('webs', primitive('web'), { interleave: true }),
        clone('jobs', primitive('job'), { interleave: true }),
      ],
      constraints: [together('apart', 'jobs', 'webs', -1_000_000)],
    });
    const jobsOf = (given: PolicyInput): number =>
      decide(given).placements.filter(({ resource, node }) => resource === 'job' && node).length;

    test('are apart from single copies, as Pacemaker has it, and may run beside others', () => {
      expect(jobsOf(input)).toBe(1);
    });

    test('are apart from all copies where that is asked for', () => {
      const placing = { settled: new Set<string>(), isApartFromAll: true };
      expect(jobsOf({ ...input, placing })).toBe(0);
    });
  });
});
