import { describe, expect, test } from 'vitest';
import { defaultNode, defaultOptions } from '../../src/model/config.ts';
import { instanceId, type NodeId, nodeId } from '../../src/model/ids.ts';
import { LOSS_WINDOW_MS, unsteadyNodes } from '../../src/model/nodes/unsteady.ts';
import type { InstanceStatus, MemberStatus } from '../../src/model/status.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const minuteMs = 60_000;
const nowMs = 100 * minuteMs;

function member(node: NodeId, ...lossesMs: readonly number[]): MemberStatus {
  const status = { number: 1, addresses: [], incarnation: 5, selfStopMs: 500, sinceMs: 0 };
  return { ...status, node, presence: 'joined', version: '1', lossesMs };
}

function barred(
  members: readonly MemberStatus[],
  given: { lossLimit?: number; instances?: readonly InstanceStatus[]; atMs?: number } = {},
): readonly string[] {
  const { lossLimit, instances = [], atMs = nowMs } = given;
  const options = lossLimit === undefined ? defaultOptions : { ...defaultOptions, lossLimit };
  const nodes = { witness: { ...defaultNode, role: 'witness' } } as const;
  const found = unsteadyNodes({ options, nodes, resources: [] }, { members, instances }, atMs);
  return [...found.values()].flatMap(({ node, isIdle }) => (isIdle ? node : []));
}

describe('a node that is lost again and again', () => {
  const often = member(alpha, nowMs - 30 * minuteMs, nowMs - 20 * minuteMs, nowMs - minuteMs);

  test('takes nothing after the third time within an hour, until the first one is an hour old', () => {
    expect(barred([often, member(bravo)])).toEqual([alpha]);
    expect(barred([member(alpha, 1, nowMs - 1, nowMs), member(bravo)])).toEqual([]);
    const [found] = unsteadyNodes(
      { options: defaultOptions, nodes: {}, resources: [] },
      { members: [often, member(bravo)], instances: [] },
      nowMs,
    ).values();
    expect(found).toMatchObject({ losses: 3, untilMs: nowMs - 30 * minuteMs + LOSS_WINDOW_MS });
    expect(barred([often, member(bravo)], { atMs: found?.untilMs ?? 0 })).toEqual([]);
  });

  test('is not barred by losses that a leader with a wrong clock has dated far ahead', () => {
    expect(barred([often, member(bravo)], { atMs: nowMs - 31 * minuteMs })).toEqual([alpha]);
    expect(barred([often, member(bravo)], { atMs: nowMs - 95 * minuteMs })).toEqual([]);
  });

  test('is not barred where no steady node is left to do its work', () => {
    expect(barred([often])).toEqual([]);
    expect(barred([often, { ...often, node: bravo }])).toEqual([]);
    expect(barred([often, member(nodeId('witness'))])).toEqual([]);
    expect(barred([often, { ...member(bravo), presence: 'lost' }])).toEqual([]);
  });

  test('keeps what it runs already', () => {
    const web = { instance: instanceId('web'), node: alpha, role: 'started' } as const;
    const state = { assignment: 4, failed: undefined, blocked: undefined, sinceMs: 0 };
    const instances = [{ ...web, ...state }];
    expect(barred([often, member(bravo)], { instances })).toEqual([]);
  });

  test('is barred as often as the configuration says, or never', () => {
    expect(barred([often, member(bravo)], { lossLimit: 4 })).toEqual([]);
    expect(barred([often, member(bravo)], { lossLimit: 0 })).toEqual([]);
    expect(barred([member(alpha, nowMs), member(bravo)], { lossLimit: 1 })).toEqual([alpha]);
  });
});
