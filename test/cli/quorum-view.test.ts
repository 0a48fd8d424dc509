import { describe, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import type { TwoNodeReport, TwoNodeWhy } from '../../src/api/two-node-report.ts';
import { quorumLines, quorumView } from '../../src/cli/screen/quorum-view.ts';
import { nodeId } from '../../src/model/ids.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { calm, noQuorum, peer } from './support/status-fixture.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');

/** Alpha's word about two nodes, or about itself alone. */
function two(why: TwoNodeWhy, mayGoAlone: boolean, over: Partial<StatusReport> = {}): StatusReport {
  const twoNode: TwoNodeReport = { peer: bravo, mayGoAlone, why };
  const raft = { ...calm().raft, voters: [alpha, bravo], learners: [] };
  return calm({ raft, peers: [peer('bravo')], twoNode, ...over });
}

function linesOf(status: StatusReport): readonly string[] {
  return quorumLines(status, quorumView(status), { width: 120, paint: plainPaint });
}

function said(status: StatusReport, code: string): string | undefined {
  const found = problemsOf(status).find((problem) => problem.code === code);
  return found === undefined ? undefined : `${found.text} → ${found.next}`;
}

describe('quorum status of two nodes', () => {
  test('says that a node may go on alone, and on what condition', () => {
    const lines = linesOf(two({ kind: 'pledged' }, true));
    expect(lines).toContain(
      'two-node mode: may alpha continue alone? yes: after a fence device has confirmed that bravo is off',
    );
    expect(lines).toContain(
      'survives the loss of the other node, after that node is confirmed to be off',
    );
  });

  test('says that it may not, and why', () => {
    const lines = linesOf(two({ kind: 'no-pledge' }, false));
    expect(lines.find((line) => line.startsWith('two-node mode'))).toBe(
      'two-node mode: may alpha continue alone? NO: it has had no contact with bravo since it started, and bravo may have continued alone',
    );
    expect(lines).toContain('the loss of any voter means no quorum');
  });

  test('is not shown where the mode is not asked for', () => {
    expect(linesOf(calm()).some((line) => line.includes('two-node'))).toBe(false);
  });
});

describe('problems of two nodes', () => {
  const raft = { ...calm().raft, voters: [alpha, bravo], leader: undefined, quorate: false };

  test('without a quorum the way out is named: the device, or an override', () => {
    const fencing = { kind: 'fencing', said: 'ipmi said: wrong password' } as const;
    expect(said(two(fencing, true, { raft }), 'no-quorum')).toBe(
      'no quorum: alpha will continue alone soon: bravo is being fenced; ipmi said: wrong password → holdfast fence status',
    );
    expect(said(two({ kind: 'waits' }, false, { raft }), 'no-quorum')).toMatch(
      /must not continue alone: it ran alone before its restart.* → once bravo is off for certain: holdfast quorum override bravo$/,
    );
  });

  test('with a quorum a node that could not go on alone is a warning; two voters by wish are none', () => {
    const lack = { kind: 'lack', lack: { kind: 'no-device', node: bravo } } as const;
    expect(said(two(lack, false), 'two-node')).toMatch(/no fence device .* can power off bravo/);
    expect(said(two({ kind: 'pledged' }, true), 'two-node')).toBeUndefined();
    expect(said(two({ kind: 'pledged' }, true), 'even-voters')).toBeUndefined();
  });
});

test('without a quorum it names the nodes to start, and the way out if they are lost', () => {
  expect(linesOf(noQuorum()).slice(2, 5)).toEqual([
    'needs 1 more voter to continue',
    'start or connect 1 of: bravo, charlie',
    'if too many voters are lost permanently: holdfast quorum recover',
  ]);
});
